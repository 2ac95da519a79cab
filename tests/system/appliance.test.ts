import { EmulatedMachine } from './emulated-machine.ts'
import { bootStage } from './stages/boot.ts'
import { firstVmStage } from './stages/first-vm.ts'
import { resourcePoolsStage } from './stages/resource-pools.ts'
import { setupStage } from './stages/setup.ts'
import { onAppliance } from './suite.ts'

/** The one emulated boot of `make test`: firmware, kernel and verified root, the setup, and a first VM. */
onAppliance({
  title: 'the appliance',
  name: 'system',
  start: () => EmulatedMachine.boot('system', { hasPriority: true }),
  stages: [bootStage, setupStage, firstVmStage, ...(process.env.FULL === '1' ? [resourcePoolsStage] : [])],
})
