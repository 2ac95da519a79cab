import { automationStage } from '../system/stages/automation.ts'
import { deviceChangesStage } from '../system/stages/device-changes.ts'
import { largeVmStage } from '../system/stages/large-vms.ts'
import { secureGuestStage } from '../system/stages/secure-guest.ts'
import { slowVmsStage } from '../system/stages/slow-vms.ts'
import { machineStage } from '../system/stages/virtual-machine.ts'
import { poolForecastStage } from './lab/pool-forecast.ts'
import { onContainer } from './lab/suite.ts'

onContainer({
  title: 'virtual hardware',
  name: 'hardware',
  stages: [
    slowVmsStage,
    largeVmStage,
    machineStage,
    deviceChangesStage,
    automationStage,
    ...(process.env.FULL === '1' ? [secureGuestStage] : []),
  ],
})

if (process.env.FULL === '1')
  onContainer({ title: 'a filling pool', name: 'forecast', browser: true, stages: [poolForecastStage] })
