import type { SuccessorPort } from '../../cluster/cluster.port.ts'
import type { ProtectionPort } from '../../cluster/failover/protection.port.ts'
import type { PlacementPort } from '../../cluster/placement/placement.port.ts'
import { ApiError } from '../../core/api/errors.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import type { Step } from '../../core/kinds/transaction.ts'
import { vmKind } from '../../model/vms/vm.kind.ts'
import type { ClaimPort } from '../../storage/claims/claims.port.ts'
import { toMove } from '../migration/migration.rules.ts'
import type { Obstacles } from '../obstacles/obstacles.ts'
import type { Autostart } from '../power/vm.autostart.ts'
import type { ScheduleService } from '../schedule/schedule.service.ts'
import type { StoredSnapshot } from '../snapshots/snapshot.store.ts'
import type { PowerContext, VmContext } from '../vm.context.ts'
import type { StoredVm } from '../vm.store.ts'

/** What decides whether a VM may start. It comes before `VmContext`, which has the gate. */
export interface GateContext extends SuccessorPort, Pick<VmContext, 'core' | 'records' | 'driver'> {
  readonly placement: PlacementPort
  readonly protection: ProtectionPort
  readonly claims: ClaimPort
  snapshotsOf(vmId: string): StoredSnapshot[]
}

/** Shared by the parts of high availability that work on VMs. */
export interface FailoverContext extends GateContext, PowerContext, Pick<VmContext, 'own' | 'hooks'> {
  readonly schedules: Pick<ScheduleService, 'handover' | 'forget'>
  readonly autostart: Pick<Autostart, 'startAgain'>
  readonly verdictOn: Obstacles['verdictOn']
}

export const volumeIdsOf = ({ config }: Pick<StoredVm, 'config'>): string[] =>
  config.disks.map(({ volumeId }) => volumeId)

export const isUnavailable = (error: unknown): boolean => error instanceof ApiError && error.code === 'unavailable'

/** The condition that a VM has not been changed, nor given to another host. */
export const unchanged = (
  { core }: Pick<VmContext, 'core'>,
  { id, revision }: { id: string; revision: number },
): Step => readKind(core.store, vmKind).unchanged(id, revision)

/** Whether another host has everything that a VM needs, apart from the images in its CD drives. */
export async function isPortable(context: GateContext, vm: Parameters<typeof toMove>[0]): Promise<boolean> {
  const { pciDevices = [], usbDevices = [] } = vm.config
  if (pciDevices.length + usbDevices.length > 0) return false
  return (await context.placement.whyOnlyOnItsHost(toMove(vm, context.snapshotsOf(vm.id)))) === undefined
}
