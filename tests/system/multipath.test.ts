import { EmulatedMachine } from './emulated-machine.ts'
import { setUp } from './saved-host.ts'
import { multipathStage, sasDevices } from './stages/multipath.ts'
import { onAppliance } from './suite.ts'

async function start(): Promise<EmulatedMachine> {
  const machine = await EmulatedMachine.boot('multipath', { extraArgs: await sasDevices() })
  await setUp(machine)
  return Object.assign(machine, { setupCode: '' })
}

onAppliance({ title: 'a host with SAS adapters', name: 'multipath', start, stages: [multipathStage] })
