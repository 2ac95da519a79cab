import { HOST } from '../operations.ts'
import type { RecoveryPlanTest } from '../plan.schema.ts'
import type { Execution } from './execution.ts'

/** A test VM ends by itself this much later than requested, in case the host that coordinates the test is lost. */
const SPARE_MINUTES = 12 * 60

/** Boots the test VMs of a plan. They are deleted when the run ends. */
export async function rehearse(execution: Execution, wanted: RecoveryPlanTest) {
  const { run, mappings, onHost, report, check, startInOrder } = execution
  const { id: runId, requestor } = run
  const test = { runId, requestor, ...mappings, minutes: wanted.minutes + SPARE_MINUTES }
  // A test must not pass for a VM that could not fail over.
  await check(run.vms)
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
