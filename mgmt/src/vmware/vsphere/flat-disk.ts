import { parseDiskDescriptor } from '../../storage/content/vmdk/descriptor.rules.ts'
import { MAX_DISK_DESCRIPTOR_BYTES } from '../../storage/content/vmdk/details.rules.ts'
import type { ReadOnlyDisk } from '../../system/nbd/server.ts'
import type { InventoryDisk, InventoryVm } from '../inventory.schema.ts'
import { whyNotFlat } from '../sources/flat-disk.rules.ts'
import { SourceError } from '../sources/source.errors.ts'
import { DataObject, Ref } from './data-object.ts'
import { DEVICES, disksIn, filesOf, keyOf } from './devices.rules.ts'
import { Fault } from './faults.ts'
import { type HttpResponse, readBody } from './https.ts'
import { vmRef } from './inventory.ts'
import type { Session } from './session.ts'

const SECTOR = 512

/** Requests a file such as `[datastore] folder/disk.vmdk`. */
type Get = (file: string, headers: Record<string, string>) => Promise<HttpResponse>

function urlPathOf(file: string, datacenter: string): string {
  const [, datastore = '', path = ''] = /^\[(.+?)\] ?(.+)$/s.exec(file) ?? []
  const query = `dcPath=${encodeURIComponent(datacenter)}&dsName=${encodeURIComponent(datastore)}`
  return `/folder/${path.split('/').map(encodeURIComponent).join('/')}?${query}`
}

const fromSource =
  (session: Session, datacenter: string, signal: AbortSignal): Get =>
  (file, headers) =>
    session.withLogin(signal, async ({ cookie }) => {
      const request = { path: urlPathOf(file, datacenter), headers: { ...headers, cookie } }
      const response = await session.send(session.config, { lane: 'disks', method: 'GET', ...request }, signal)
      if (response.status !== 401) return response
      response[Symbol.dispose]()
      throw new Fault(new DataObject('NotAuthenticated'), 'HTTP 401')
    })

/** Each request needs a ticket from vCenter. */
async function fromHost(session: Session, hostId: string, signal: AbortSignal): Promise<Get> {
  const host = await session.read(new Ref('HostSystem', hostId), ['name', 'summary.config'], signal)
  const server = session.esxi(host.text('name'), host.number('summary.config.port'), host.get('summary.config'))
  return async (file, headers) => {
    const path = urlPathOf(file, 'ha-datacenter')
    const spec = {
      _type: 'SessionManagerHttpServiceRequestSpec',
      method: 'httpGet',
      url: `https://${host.text('name')}${path}`,
    }
    const ticket = await session.call('AcquireGenericServiceTicket', 'sessionManager', { spec }, signal)
    const cookie = `vmware_cgi_ticket=${ticket.text('id')}`
    return await session.send(server, { lane: 'disks', method: 'GET', path, headers: { ...headers, cookie } }, signal)
  }
}

function refusal(file: string, status: number): SourceError {
  const what = `${file} cannot be read (HTTP ${status}).`
  if (status === 403)
    return new SourceError(
      'privilege',
      `${what} Add Datastore.Browse and Datastore.FileManagement to the role of the user.`,
    )
  if (status === 404) return new SourceError('missing', `${what} It does not exist.`)
  if (status === 500) return new SourceError('busy', `${what} It is probably locked by a running VM or a backup.`)
  if (status === 401 || status > 500) return new SourceError('unavailable', what)
  return new SourceError('unsupported', `${what} The server does not send the requested part of the file.`)
}

async function readRange(get: Get, file: string, offset: number, length: number): Promise<Buffer> {
  const range = `${offset}-${offset + length - 1}`
  using response = await get(file, { range: `bytes=${range}` })
  if (response.status !== 206 || !response.headers['content-range']?.startsWith(`bytes ${range}/`))
    throw refusal(file, response.status)
  const data = await readBody(response, length)
  if (data.length < length) throw new SourceError('unavailable', `The transfer of ${file} has ended early.`)
  return data
}

/** The descriptor names the file with the data, which need not be `NAME-flat.vmdk`. */
async function extentOf(get: Get, { path, label, sizeBytes }: InventoryDisk): Promise<{ file: string; start: number }> {
  using response = await get(path, {})
  if (response.status !== 200) throw refusal(path, response.status)
  const { extents, parent, isEncrypted } = parseDiskDescriptor(
    (await readBody(response, MAX_DISK_DESCRIPTOR_BYTES)).toString(),
  )
  const [extent] = extents
  const isWhole =
    extent?.sectors === sizeBytes / SECTOR && /^(VMFS|FLAT)$/.test(extent.type) && /^[^/]+$/.test(extent.path)
  if (!isWhole || parent !== undefined || isEncrypted)
    throw new SourceError('unsupported', `${label} is not one flat file, so it can only be exported.`)
  return { file: path.replace(/^(\[.+?\] ?(.*\/)?).*$/s, '$1') + extent.path, start: extent.offset * SECTOR }
}

async function open(get: Get, disk: InventoryDisk): Promise<ReadOnlyDisk> {
  const { sizeBytes } = disk
  const { file, start } = await extentOf(get, disk)
  // Shows at once whether the file is complete and unlocked.
  await readRange(get, file, start + sizeBytes - SECTOR, SECTOR)
  return {
    sizeBytes,
    read: async (offset, length) => (length === 0 ? [] : [await readRange(get, file, start + offset, length)]),
    extent: (_offset, length) => ({ length, isZero: false }),
  }
}

async function requireFlat(session: Session, disk: InventoryDisk, signal: AbortSignal): Promise<void> {
  const datastore = await session.read(new Ref('Datastore', disk.datastoreRef), ['summary.type'], signal)
  const obstacle = whyNotFlat(disk, datastore.text('summary.type'))
  if (obstacle !== undefined) throw new SourceError('unsupported', obstacle)
}

/** Reads from the VM's host if possible, because vCenter relays files slowly. */
async function withFiles<T>(
  session: Session,
  vm: InventoryVm,
  signal: AbortSignal,
  use: (get: Get) => Promise<T>,
): Promise<T> {
  if ((await session.login(signal)).isVcenter && vm.hostRef !== null) {
    try {
      return await use(await fromHost(session, vm.hostRef, signal))
    } catch (error) {
      if (!(error instanceof SourceError)) throw error
    }
  }
  return await use(fromSource(session, vm.datacenter, signal))
}

function diskWith({ disks }: InventoryVm, diskKey: number): InventoryDisk {
  const disk = disks.find(({ key }) => key === diskKey)
  if (disk === undefined) throw new SourceError('missing', 'The disk no longer exists in VMware.')
  return disk
}

async function baseOf(
  session: Session,
  vm: InventoryVm,
  disk: InventoryDisk,
  signal: AbortSignal,
): Promise<InventoryDisk> {
  if (!disk.hasParent) return disk
  const device = disksIn(await session.read(vmRef(vm.ref), [DEVICES], signal)).find(each => keyOf(each) === disk.key)
  return { ...disk, hasParent: false, path: (device && filesOf(device).at(-1)?.name) || disk.path }
}

export async function openFlatDisk(
  session: Session,
  vm: InventoryVm,
  diskKey: number,
  signal: AbortSignal,
): Promise<ReadOnlyDisk> {
  const disk = diskWith(vm, diskKey)
  await requireFlat(session, disk, signal)
  // NFS would serve the file while it changes.
  if (vm.power === 'on') throw new SourceError('busy', `${vm.name} is powered on.`)
  return await withFiles(session, vm, signal, get => open(get, disk))
}

export async function openBaseDisk(
  session: Session,
  vm: InventoryVm,
  diskKey: number,
  signal: AbortSignal,
): Promise<ReadOnlyDisk> {
  const disk = diskWith(vm, diskKey)
  if (!disk.hasParent) return await openFlatDisk(session, vm, diskKey, signal)
  const base = await baseOf(session, vm, disk, signal)
  await requireFlat(session, base, signal)
  return await withFiles(session, vm, signal, get => open(get, base))
}

/** Throws unless the base files of a VM can be read. It reads their descriptors, because a running VM locks the data. */
export async function tryBaseFiles(session: Session, vm: InventoryVm, signal: AbortSignal): Promise<void> {
  for (const disk of vm.disks) {
    const base = await baseOf(session, vm, disk, signal)
    await requireFlat(session, base, signal)
    await withFiles(session, vm, signal, get => extentOf(get, base))
  }
}
