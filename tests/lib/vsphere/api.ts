import { randomUUID } from 'node:crypto'
import { buffer } from 'node:stream/consumers'
import { type DataObject, Ref } from '../../../mgmt/src/vmware/vsphere/data-object.ts'
import { envelope, readEnvelope, type Value } from '../../../mgmt/src/vmware/vsphere/soap.ts'
import { CHANGE_ID, completed, objectContent, ofLease, ofLeaseTask } from './properties.ts'
import { LOGIN } from './simulator.ts'
import {
  activeLeases,
  FIRST_DISK_KEY,
  isActive,
  type Lease,
  type PeerVm,
  SoapFault,
  type State,
  vmWith,
} from './state.ts'
import { GRAIN_BYTES } from './vmdk-stream.ts'

/** The SOAP side of the proxy. It follows VMware's API reference, and has not been compared with a real server. */

/** How much of a disk one response about its changes covers. */
const CHANGES_WINDOW = 4 * 2 ** 20

/** The free licence refuses these methods too. */
const PRIVILEGE_OF: Record<string, string> = {
  ExportVm: 'VApp.Export',
  ExportSnapshot: 'VApp.Export',
  PowerOnVM_Task: 'VirtualMachine.Interact.PowerOn',
  PowerOffVM_Task: 'VirtualMachine.Interact.PowerOff',
  ShutdownGuest: 'VirtualMachine.Interact.PowerOff',
  ReconfigVM_Task: 'VirtualMachine.Config.EditDevice',
  CreateSnapshot_Task: 'VirtualMachine.State.CreateSnapshot',
  RemoveSnapshot_Task: 'VirtualMachine.State.RemoveSnapshot',
  QueryChangedDiskAreas: 'VirtualMachine.Provisioning.DiskRandomRead',
}

export interface Reply {
  status: number
  body: string | Buffer
  cookie?: string | undefined
}

const notFound = () => new SoapFault('ManagedObjectNotFound', 'The object has already been deleted.')
const poweredOn = () =>
  new SoapFault('InvalidPowerState', 'The operation is not possible in the current state (Powered on).')

function refuse(state: State, method: string, vm: PeerVm | undefined): void {
  const privilegeId = PRIVILEGE_OF[method]
  if (privilegeId === undefined) return
  if (state.faults.hasFreeLicence)
    throw new SoapFault('RestrictedVersion', 'The current license prohibits this operation.')
  if (state.faults.deniedPrivileges.includes(privilegeId))
    throw new SoapFault('NoPermission', 'Permission was denied.', { privilegeId })
  if (vm && /^(PowerOn|RemoveSnapshot|Reconfig|Export)/.test(method) && activeLeases(state, vm).length > 0)
    throw new SoapFault('TaskInProgress', 'Another task is already in progress.')
  if (method === 'ShutdownGuest' && vm?.hasTools === false)
    throw new SoapFault('ToolsUnavailable', 'VMware Tools is not running.')
}

function changedAreas(vm: PeerVm, call: DataObject): Value {
  const snapshot = vm.snapshots.get(call.text('snapshot'))
  const disk = (snapshot ?? vm.disks)[Number(call.text('deviceKey')) - FIRST_DISK_KEY]
  const [changeId, startOffset] = [call.text('changeId'), Number(call.text('startOffset'))]
  if (vm.power === 'on' && !snapshot) throw poweredOn()
  if (!disk || !vm.tracksChanges || !changeId.startsWith(CHANGE_ID))
    throw new SoapFault('FileFault', 'Error caused by file.')
  const changedArea = disk
    .changedAfter(Number(changeId.slice(CHANGE_ID.length)))
    .filter(start => start >= startOffset && start < startOffset + CHANGES_WINDOW)
    .map(start => ({ start, length: GRAIN_BYTES }))
  return { startOffset, length: Math.min(CHANGES_WINDOW, disk.sizeBytes - startOffset), changedArea }
}

/** Follows a change that the simulator has made. Its tasks have ended when it responds. */
async function follow({ simulator }: State, vm: PeerVm, call: DataObject, result: DataObject): Promise<void> {
  const task =
    result.refType === 'Task' ? await simulator.session.read(result.ref, ['info'], AbortSignal.any([])) : result
  if (task.has('info.error')) return
  if (/^(PowerOff|Shutdown)/.test(call.name)) vm.power = 'off'
  if (call.name === 'PowerOnVM_Task') Object.assign(vm, { power: 'on', starts: vm.starts + 1 })
  if (call.name === 'CreateSnapshot_Task')
    vm.snapshots.set(
      task.text('info.result'),
      vm.disks.map(disk => disk.snapshot()),
    )
  if (call.name === 'RemoveSnapshot_Task') vm.snapshots.delete(call.text('_this'))
  if (/^(Reconfig|CreateSnapshot|RemoveSnapshot)/.test(call.name)) vm.edits += 1
  if (call.has('spec.annotation')) vm.notes = call.text('spec.annotation')
  if (call.has('spec.changeTrackingEnabled')) vm.tracksChanges = call.flag('spec.changeTrackingEnabled')
  if (call.has('spec.deviceChange'))
    vm.startsConnected = call.flag('spec.deviceChange.device.connectable.startConnected')
}

type Method = (call: DataObject, cookie: string) => Value | Promise<Value>

function addedMethods(state: State): Record<string, Method> {
  function vmOf(call: DataObject): PeerVm {
    const vm = vmWith(state, call.text('_this'))
    if (vm === undefined) throw notFound()
    return vm
  }
  const exportDisks: Method = (call, cookie) => {
    const [vm, id] = [vmOf(call), randomUUID()]
    if (call.name === 'ExportVm' && vm.power === 'on') throw poweredOn()
    const disks = vm.snapshots.get(call.text('_this')) ?? vm.disks
    state.leases.set(id, {
      id,
      vm,
      disks,
      cookie,
      user: LOGIN.user,
      renewedAt: performance.now(),
      state: 'initializing',
    })
    return new Ref('HttpNfcLease', id)
  }
  const setLease =
    (next: Lease['state']): Method =>
    (call, cookie) => {
      const lease = state.leases.get(call.text('_this'))
      if (lease === undefined || (lease.cookie !== cookie && call.name !== 'CancelTask')) throw notFound()
      if (!isActive(lease)) throw new SoapFault('InvalidState', 'The lease has ended.')
      return void Object.assign(lease, { state: next, renewedAt: performance.now() })
    }
  return {
    ExportVm: exportDisks,
    ExportSnapshot: exportDisks,
    HttpNfcLeaseProgress: setLease('ready'),
    HttpNfcLeaseComplete: setLease('done'),
    HttpNfcLeaseAbort: setLease('error'),
    CancelTask: setLease('error'),
    QueryChangedDiskAreas: call => changedAreas(vmOf(call), call),
    ConsolidateVMDisks_Task(call) {
      vmOf(call).needsConsolidation = false
      return state.simulator.session.call('ReconfigVM_Task', call.get('_this').ref, { spec: {} }, AbortSignal.any([]))
    },
    AcquireGenericServiceTicket(call) {
      const [id, url] = [randomUUID(), new URL(call.text('spec.url'))]
      state.tickets.set(`vmware_cgi_ticket=${id}`, url.pathname + url.search)
      return { id }
    },
    HasPrivilegeOnEntities(call) {
      const privAvailability = call
        .texts('privId')
        .map(privId => ({ privId, isGranted: !state.faults.deniedPrivileges.includes(privId) }))
      return call.all('entity').map(entity => ({ entity, privAvailability }))
    },
  }
}

export function createApi(state: State) {
  const added = addedMethods(state)
  const pages = new Map<string, { objects: Value[]; size: number }>()
  function page(objects: Value[], size: number, cookie: string): Value {
    const token = objects.length > size ? randomUUID() : undefined
    if (token !== undefined) pages.set(cookie + token, { objects: objects.slice(size), size })
    return objects.length === 0 ? undefined : { token, objects: objects.slice(0, size) }
  }
  added.ContinueRetrievePropertiesEx = (call, cookie) => {
    const rest = pages.get(cookie + call.text('token'))
    if (rest === undefined) throw new SoapFault('InvalidArgument', 'The token is not valid.')
    pages.delete(cookie + call.text('token'))
    return page(rest.objects, rest.size, cookie)
  }

  async function forward(request: Buffer, cookie: string) {
    const response = await state.simulator.forward('POST', '/sdk', { cookie }, request)
    const issued = response.headers['set-cookie']?.[0]?.split(';')[0]
    if (issued !== undefined) state.sessions.add(issued)
    return { status: response.statusCode ?? 0, body: await buffer(response), cookie: issued }
  }

  async function respond(call: DataObject, request: Buffer, cookie: string): Promise<Reply> {
    // The simulator says in its own ways that there is no session.
    if (!state.sessions.has(cookie)) return await forward(request, '')
    const returning = (returnval: Value) => ({ status: 200, body: envelope(`${call.name}Response`, { returnval }) })
    const vm = vmWith(state, call.text('_this'))
    refuse(state, call.name, vm)
    const method = added[call.name]
    if (method !== undefined) return returning(await method(call, cookie))

    const [{ ref }, paths] = [call.get('specSet.objectSet.obj'), call.texts('specSet.propSet.pathSet')]
    const lease = state.leases.get(ref.id)
    if (lease && (ref.type === 'Task' || lease.cookie === cookie))
      return returning({
        objects: objectContent(ref, paths, ref.type === 'Task' ? ofLeaseTask(lease) : ofLease(state, lease)),
      })

    const reply = await forward(request, cookie)
    if (reply.status !== 200) return reply
    const result = (await readEnvelope([reply.body])).get('returnval')
    if (vm !== undefined) await follow(state, vm, call, result)
    if (call.name === 'Logout') state.sessions.delete(cookie)
    if (call.name !== 'RetrievePropertiesEx') return reply
    const objects = result.all('objects').flatMap(content => completed(state, content, paths))
    return returning(
      page(objects, Math.min(state.faults.pageSize, call.number('options.maxObjects') ?? Infinity), cookie),
    )
  }

  return (call: DataObject, request: Buffer, cookie: string): Promise<Reply> =>
    respond(call, request, cookie).catch(error => {
      if (error instanceof SoapFault) return { status: 500, body: envelope('soapenv:Fault', error.fields) }
      throw error
    })
}
