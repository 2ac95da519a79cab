import { automationStage } from '../system/stages/automation.ts'
import { deviceChangesStage } from '../system/stages/device-changes.ts'
import { machineStage } from '../system/stages/virtual-machine.ts'
import { onContainer } from './lab/suite.ts'

onContainer({
  title: 'virtual hardware',
  name: 'hardware',
  stages: [machineStage, deviceChangesStage, automationStage],
})
