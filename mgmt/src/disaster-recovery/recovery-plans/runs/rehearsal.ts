import { HOST } from '../operations.ts'
import type { RecoveryPlanTest } from '../plan.schema.ts'
import type { Execution } from './execution.ts'

/** A test VM ends by itself this much later than requested, in case the host that coordinates the test is lost. */
const SPARE_MINUTES = 12 * 60

/** Boots the test VMs of a plan. They are deleted when the run ends. */
export async function rehearse({ run, config, onHost, report, startInOrder }: Execution, wanted: RecoveryPlanTest) {
  const { id: runId, requestor } = run
  const test = { runId, requestor, networkMappings: config.networkMappings, minutes: wanted.minutes + SPARE_MINUTES }
  await startInOrder({
    bootSeconds: wanted.bootSeconds,
    start: vm => onHost(vm, HOST.startTest, { ...test, standbyId: vm.id }),
    afterBoot: (vm, vmId) =>
      onHost(vm, HOST.saveScreenshot, { runId, vmId, standbyId: vm.id }).then(
        () => report(vm, { hasScreenshot: true }),
        // A VM that has stopped, or has no display, has no screen.
        () => {},
      ),
  })
}
