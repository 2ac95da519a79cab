import { createHash } from 'node:crypto'
import type { SourceStatus, VmChanges } from '../sources/source.driver.ts'
import { SourceError } from '../sources/source.errors.ts'
import { type DataObject, unescaped } from './data-object.ts'
import { adaptersIn, capacityOf, DEVICES, disksIn, filesOf, keyOf } from './devices.rules.ts'
import { isFault } from './faults.ts'
import { vmRef } from './inventory.ts'
import type { Session } from './session.ts'
import { hasTools, powerOf } from './vm.rules.ts'

const STATUS = [
  'name',
  'config.instanceUuid',
  'runtime.bootTime',
  'runtime.powerState',
  'runtime.connectionState',
  'guest.toolsRunningStatus',
  'config.changeVersion',
  DEVICES,
]

const digestOf = (value: unknown) => createHash('sha256').update(JSON.stringify(value)).digest('hex')

/** An edit replaces the whole device, so it is sent back as it was read. */
function editedAdapter(vm: DataObject, key: number, startConnected: boolean) {
  const device = adaptersIn(vm).find(adapter => keyOf(adapter) === key)
  if (device === undefined) throw new SourceError('missing', 'The network adapter no longer exists in VMware.')
  device.get('connectable.startConnected').value = `${startConnected}`
  if (startConnected && powerOf(vm) === 'on') device.get('connectable.connected').value = 'true'
  return { operation: 'edit', device }
}

/** The power and the settings of VMs. */
export function vmControl(session: Session) {
  async function status(vmId: string, signal: AbortSignal): Promise<SourceStatus> {
    const vm = await session.read(vmRef(vmId), STATUS, signal)
    const connection = vm.text('runtime.connectionState')
    if (connection !== 'connected')
      throw new SourceError('unavailable', `VMware does not know whether the VM is running: it is ${connection}.`)
    const disks = disksIn(vm).map(disk => ({ key: keyOf(disk), size: capacityOf(disk), files: filesOf(disk) }))
    const bases = disks.map(({ key, size, files }) => [key, size, files.at(-1)?.name, files.at(-1)?.contentId])
    return {
      name: unescaped(vm.text('name')),
      instanceUuid: vm.text('config.instanceUuid') || undefined,
      power: powerOf(vm),
      hasTools: hasTools(vm),
      bootedAt: vm.text('runtime.bootTime') || null,
      revision: digestOf([vm.text('config.changeVersion'), disks]),
      // Earlier versions compute the same value, so a stream outlasts an update and a rollback.
      baseStamp: digestOf(['', bases]),
      contentIds: disks.map(({ files }) => files.map(({ contentId }) => contentId)),
    }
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
    const vm = await session.read(vmRef(vmId), ['config.changeVersion', 'runtime.powerState', DEVICES], signal)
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
