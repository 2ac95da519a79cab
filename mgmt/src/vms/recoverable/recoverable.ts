import type { BackupContext } from '../backup/backup.context.ts'
import { readContents } from '../backup/contents.ts'
import { listingsOf } from '../backup/origin.ts'
import { explainUnreadable, withExport } from '../backup/restore/exports.ts'
import { FAILING_OVER, SUPERSEDED, startLockOf } from '../context/vm.locks.ts'
import { remainingDisks } from '../context/vm.spec.ts'
import { ownDisks } from '../devices/attached.rules.ts'
import { updateNic } from '../devices/vm.devices.ts'
import { deleteVm } from '../lifecycle/vm.create.ts'
import { refuseOriginal } from '../lifecycle/vm.original.ts'
import { planDelete } from '../lifecycle/vm.plan.ts'
import { runSteps } from '../lifecycle/vm.steps.ts'
import { actOnVm, isOff, SHUTDOWN_MS, shutDownWithin } from '../power/vm.power.ts'
import type { SnapshotService } from '../snapshots/snapshot.service.ts'
import type { TestNetworks } from '../test-vms/networks.ts'
import { createCaptures } from './captures.ts'
import { createCopies } from './copies.ts'
import type { RecoverableVmPort, VmControl } from './recoverable.port.ts'

const controlOf = (context: BackupContext): VmControl => ({
  assertCan: context.assertCan,
  task: context.task,
  shutdownMs: SHUTDOWN_MS,
  start: (id, by) => actOnVm(context, context.require(id), 'start', by),
  shutDown: (...how) => shutDownWithin(context, ...how),
  stop: id => context.driver.act(id, 'stop'),
  setConnected: (id, nicId, connected) => updateNic(context, context.require(id), nicId, { connected }),
  setStartLock(id, lock) {
    context.core.tasks.setHold(id, FAILING_OVER, lock === 'failing-over')
    context.core.tasks.setHold(id, SUPERSEDED, lock === 'superseded')
  },
  hasStartLock: id => startLockOf(context.core, id) !== undefined,
  refuseOriginal: vm => refuseOriginal(context, vm, ownDisks(vm.config.disks)),
  remove: (id, by) => deleteVm(context, context.require(id), true, by, { isFinal: true }),
  async removeKeepingVolumes({ id, config }, task) {
    await runSteps(context.tools, id, planDelete(config, false), task)
    context.forget(id)
  },
})

export function createRecoverableVms(
  context: BackupContext,
  snapshots: Pick<SnapshotService, 'named'>,
  bridges: TestNetworks,
): RecoverableVmPort {
  const { driver, observer, records } = context
  return {
    find: records.find,
    require: context.require,
    own: context.own,
    all: records.complete,
    remainingDisks,
    hasSnapshots: id => snapshots.named('').some(({ vmId }) => vmId === id),
    listingsOf: vm => listingsOf(context.core.store, vm),
    isOff: id => isOff(observer.get(id)),
    isOffNow: async id => isOff(await observer.refresh(id)),
    readPower: async id => (await observer.refresh(id))?.power,
    follow: context.follow,
    onDeletion: cleanUp => void context.hooks.deletion.push(cleanUp),
    keepInBin: (name, belonging) => void context.belongings.set(name, belonging),
    whenKnown: () => observer.whenKnown(),
    whenRecovered: context.whenRecovered,
    control: controlOf(context),
    captures: createCaptures(context),
    backups: {
      readContents: (...what) => readContents(context, ...what),
      withExport: (...what) => withExport(context, ...what),
      explainUnreadable,
      measureChanges: (...what) => driver.backups.measureChanges(...what),
      writeChanges: (...what) => driver.backups.writeChanges(...what),
    },
    copies: createCopies(context, bridges),
  }
}
