import { createHash } from 'node:crypto'
import type { SourceStatus, VmChanges } from '../sources/source.driver.ts'
import { SourceError } from '../sources/source.errors.ts'
import type { DataObject } from './data-object.ts'
import { adaptersIn, capacityOf, DEVICES, disksIn, keyOf } from './devices.rules.ts'
import { isFault } from './faults.ts'
import { vmRef } from './inventory.ts'
import type { Session } from './session.ts'
import { hasTools, powerOf } from './vm.rules.ts'

const STATUS = [
  'runtime.powerState',
  'runtime.connectionState',
  'guest.toolsRunningStatus',
  'config.changeVersion',
  DEVICES,
]

/** An edit replaces the whole device, so it is sent back as it was read. */
function editedAdapter(vm: DataObject, key: number, startConnected: boolean) {
  const device = adaptersIn(vm).find(adapter => keyOf(adapter) === key)
  if (device === undefined) throw new SourceError('missing', 'The network adapter no longer exists in VMware.')
  device.get('connectable.startConnected').value = `${startConnected}`
  return { operation: 'edit', device }
}

/** The power and the settings of VMs. */
export function vmControl(session: Session) {
  async function status(vmId: string, signal: AbortSignal): Promise<SourceStatus> {
    const vm = await session.read(vmRef(vmId), STATUS, signal)
    const connection = vm.text('runtime.connectionState')
    if (connection !== 'connected')
      throw new SourceError('unavailable', `VMware does not know whether the VM is running: it is ${connection}.`)
    const disks = disksIn(vm).map(disk => [
      keyOf(disk),
      capacityOf(disk),
      disk.text('backing.fileName'),
      disk.text('backing.contentId'),
    ])
    // Without content IDs, only the version of the configuration shows that the VM has run.
    const version = disksIn(vm).every(disk => disk.text('backing.contentId')) ? '' : vm.text('config.changeVersion')
    const stamp = createHash('sha256')
      .update(JSON.stringify([version, disks]))
      .digest('hex')
    return { power: powerOf(vm), hasTools: hasTools(vm), stamp }
  }

  /** Looks first, because the free licence also refuses a request that would change nothing. */
  const powerChange = (wanted: SourceStatus['power'], method: string) => async (vmId: string, signal: AbortSignal) => {
    const isDone = async () => (await status(vmId, signal)).power === wanted
    if (await isDone()) return
    try {
      await session[method.endsWith('_Task') ? 'task' : 'call'](method, vmRef(vmId), {}, signal)
    } catch (error) {
      if (!isFault(error, 'InvalidPowerState') || !(await isDone())) throw error
    }
  }

  async function reconfigure(vmId: string, { notes, changeTracking, adapters = [] }: VmChanges, signal: AbortSignal) {
    const vm = await session.read(vmRef(vmId), ['config.changeVersion', DEVICES], signal)
    const spec = {
      // Refuses the edit if another one has come between.
      changeVersion: vm.text('config.changeVersion') || undefined,
      annotation: notes,
      deviceChange: adapters.map(({ key, startConnected }) => editedAdapter(vm, key, startConnected)),
      changeTrackingEnabled: changeTracking,
    }
    await session.task('ReconfigVM_Task', vmRef(vmId), { spec }, signal)
  }

  return {
    status,
    reconfigure,
    shutDown: powerChange('off', 'ShutdownGuest'),
    powerOff: powerChange('off', 'PowerOffVM_Task'),
    powerOn: powerChange('on', 'PowerOnVM_Task'),
  }
}

/** The `TaskInfo` of each unfinished task of a VM whose `descriptionId` matches. */
export async function runningTasks(
  session: Session,
  vmId: string,
  kinds: RegExp,
  signal: AbortSignal,
): Promise<DataObject[]> {
  const recent = (await session.read(vmRef(vmId), ['recentTask'], signal)).all('recentTask')
  const infoOf = ({ ref }: DataObject) =>
    session.read(ref, ['info'], signal).then(
      task => task.all('info'),
      error => (isFault(error, 'ManagedObjectNotFound') ? [] : Promise.reject(error)),
    )
  const infos = (await Promise.all(recent.map(infoOf))).flat()
  return infos.filter(info => /^(queued|running)$/.test(info.text('state')) && kinds.test(info.text('descriptionId')))
}
