import { open, readdir, readFile, readlink } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { exec } from '../../system/exec.ts'
import { checksumsOf, type Readable, readingOf } from './contents.ts'
import { placesIn, type Report } from './host.ts'
import type { State } from './plan.ts'

/** The parts of the records that are compared with files and definitions. */
interface Stored {
  name: string
  phase: string
  config: {
    file?: { path: string }
    format?: string
    poolId?: string
    title?: string
    vmId?: string
    forClones?: boolean
    template?: boolean
    disks?: { id: string; volumeId: string; file?: { path: string } }[]
  }
}
type Named = Stored & { id: string }

/** The backing file that the header of a qcow2 file names (QEMU, docs/interop/qcow2.txt). */
async function backingOf(path: string): Promise<string | undefined> {
  const file = await open(path)
  try {
    const { buffer } = await file.read(Buffer.alloc(4096), 0, 4096, 0)
    if (buffer.toString('latin1', 0, 4) !== 'QFI\xfb') return undefined
    const [at, length] = [Number(buffer.readBigUInt64BE(8)), buffer.readUInt32BE(16)]
    return at === 0 ? undefined : buffer.toString('utf8', at, at + length)
  } finally {
    await file.close()
  }
}

async function chainOf(path: string): Promise<string[]> {
  const chain: string[] = []
  for (let at: string | undefined = path; at !== undefined; at = await backingOf(at)) chain.push(at)
  return chain
}

async function contentsOf(disks: readonly Readable[]): Promise<string[]> {
  return disks.length === 0 ? [] : checksumsOf((await exec('qemu-io', readingOf(disks))).stdout, disks)
}

async function filesIn(root: string): Promise<string[]> {
  const entries = await readdir(root, { recursive: true, withFileTypes: true })
  return entries.filter(entry => !entry.isDirectory()).map(({ parentPath, name }) => join(parentPath, name))
}

export interface Inventory {
  state: State
  /** The files that each VM writes to. */
  pathsOf: ReadonlyMap<string, string[]>
  /** The VMs that its linked disks are based on. */
  basesOf: ReadonlyMap<string, ReadonlySet<string>>
}

/** Records, definitions and files in three views that have to agree; otherwise, what is wrong. */
export async function takeInventory(directory: string, report: Report): Promise<Inventory | { wrong: string[] }> {
  const wrong = [...report.busy.map(title => `still running: ${title}`), ...report.problems]
  const places = placesIn(directory)
  const known = new Set<string>(['pools'])
  const all = (kind: string): Named[] => {
    known.add(kind)
    return report.records.flatMap(({ key, value }) =>
      key.startsWith(`${kind}/`) ? { id: key.slice(kind.length + 1), ...(value as Stored) } : [],
    )
  }
  const [vms, volumes, snapshots, images, uploads] = [
    ...[all('vms'), all('volumes'), all('snapshots'), all('images'), all('uploads')],
  ] as const
  for (const { name, phase } of [...vms, ...volumes, ...snapshots, ...images])
    if (phase !== 'ready') wrong.push(`${name} is ${phase}`)
  // The service deletes them in the background, unless a clone is based on them.
  for (const { config } of snapshots) if (config.forClones) wrong.push(`${config.title} is not settled`)
  const ids = new Set([...vms, ...volumes, ...snapshots, ...images, ...uploads, ...all('pools')].map(({ id }) => id))
  for (const { key, value } of report.records) {
    const owner = key.startsWith('names/')
      ? String(value)
      : /^(?:settings\/layout-of-vm-|snapshot-sizes\/)(.*)/.exec(key)?.[1]
    const isOurs = owner === undefined ? known.has(key.split('/')[0] ?? '') : ids.has(owner)
    if (!isOurs) wrong.push(`a record is left: ${key}`)
  }

  const fileOf = ({ id, config }: Named) => config.file?.path ?? `no file of ${id}`
  const current = new Map(volumes.map(volume => [volume.id, fileOf(volume)]))
  const frozen = snapshots.flatMap(({ config }) => (config.disks ?? []).map(disk => disk.file?.path ?? ''))
  const chains = new Map<string, string[]>()
  for (const path of [...current.values(), ...frozen]) {
    const chain = await chainOf(path).catch(error => void wrong.push(String(error)))
    chains.set(path, chain ?? [path])
  }

  const expected = new Set([...chains.values()].flat())
  for (const path of current.values()) {
    const link = join(dirname(path), basename(path).replace(/\.\d+\.qcow2$/, '.qcow2'))
    expected.add(link)
    const target = await readlink(link).catch(String)
    if (target !== basename(path)) wrong.push(`${link} leads to ${target}, not to ${path}`)
  }
  const attached = new Set(vms.flatMap(({ config }) => (config.disks ?? []).map(disk => disk.volumeId)))
  for (const { id, name } of volumes) if (!attached.has(id)) wrong.push(`no VM has the volume ${name}`)

  for (const { id, name, config } of vms) {
    const path = join(places.machines, `${id}.json`)
    expected.add(path)
    const defined = JSON.parse(await readFile(path, 'utf8').catch(() => '{}'))
    const named = [name, ...(config.disks ?? []).map(disk => current.get(disk.volumeId))]
    const found = [defined.name, ...(defined.disks ?? []).map((disk: { path: string }) => disk.path)]
    if (!isDeepStrictEqual(found, named)) wrong.push(`${name} is defined with ${found}, not with ${named}`)
  }
  const files = (await Promise.all([...places.pools, places.machines].map(filesIn))).flat()
  const kept = new Set([...images, ...uploads, ...snapshots].map(({ id }) => id))
  const isKept = (path: string) =>
    /\/(images|uploads|snapshots)\/[^/]+\.(img|part|memory|firmware|tpm)$/.test(path) &&
    kept.has(basename(path).replace(/\..*/, ''))
  for (const path of files) if (!expected.has(path) && !isKept(path)) wrong.push(`a file is left: ${path}`)
  for (const path of expected) if (!files.includes(path)) wrong.push(`a file is missing: ${path}`)
  if (wrong.length > 0) return { wrong }

  const pictures = images.map(({ id, config }) => ({
    path: files.find(path => path.endsWith(`${id}.img`)) ?? '',
    format: config.format ?? '',
  }))
  const paths = [...chains.keys()]
  const sums = await contentsOf([...paths.map(path => ({ path })), ...pictures])
  const sumOf = (path = '') => sums[paths.indexOf(path)] ?? ''
  const state: State = {
    machines: Object.fromEntries(
      vms.map(({ id, name, config }) => [
        name,
        {
          isOn: false,
          template: config.template ?? false,
          disks: (config.disks ?? []).map(disk => sumOf(current.get(disk.volumeId))),
          snapshots: Object.fromEntries(
            snapshots
              .filter(({ config: { vmId } }) => vmId === id)
              .map(({ config: { title = '', disks = [] } }) => [title, disks.map(disk => sumOf(disk.file?.path))]),
          ),
        },
      ]),
    ),
    images: Object.fromEntries(images.map(({ name }, index) => [name, sums[paths.length + index] ?? ''])),
    uploads: uploads.map(({ name }) => name),
  }
  const ownerOf = (path: string) => {
    const volume = volumes.find(({ id }) => basename(path).startsWith(id))
    return vms.find(({ config }) => config.disks?.some(disk => disk.volumeId === volume?.id))?.name ?? ''
  }
  const pathsOf = new Map<string, string[]>()
  const basesOf = new Map<string, Set<string>>()
  for (const { name, config } of vms) {
    const own = (config.disks ?? []).map(disk => current.get(disk.volumeId) ?? '')
    const bases = own.flatMap(path => chains.get(path) ?? []).map(ownerOf)
    pathsOf.set(name, own)
    basesOf.set(name, new Set(bases.filter(base => base !== name)))
  }
  return { state, pathsOf, basesOf }
}

/** Writes a kilobyte of this byte into the disks of a VM, as its guest would. */
export async function guestWrites(found: Inventory, name = '', value: number): Promise<Inventory> {
  const { state, pathsOf } = found
  const [paths = [], machine] = [pathsOf.get(name), state.machines[name]]
  if (machine === undefined) return found
  const commands = paths.flatMap(path => [`open -o driver=qcow2 ${path}`, `write -q -P ${value} 2M 1k`, 'close'])
  await exec(
    'qemu-io',
    commands.flatMap(command => ['-c', command]),
  )
  const disks = await contentsOf(paths.map(path => ({ path })))
  return { ...found, state: { ...state, machines: { ...state.machines, [name]: { ...machine, disks } } } }
}
