import { basename, dirname } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import type { Task } from '../../mgmt/src/core/tasks/task.schema.ts'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import type { Image, Upload, Volume } from '../../mgmt/src/storage/storage.schema.ts'
import { checksumsOf, readingOf } from '../../mgmt/src/testing/kills/contents.ts'
import type { State } from '../../mgmt/src/testing/kills/plan.ts'
import type { SnapshotList } from '../../mgmt/src/vms/snapshots/snapshot.schema.ts'
import { type StageContext, TASK_MS } from './context.ts'

const UUID = /[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}/g
/** Where services leave files: of pools, definitions, firmware, TPMs, cloud-init, profiles of AppArmor. */
const PLACES =
  '/srv/local /run/limiquantix-pools /var/lib/limiquantix /var/lib/libvirt /etc/libvirt/qemu /etc/apparmor.d/libvirt /tmp'
const LIST = `find ${PLACES} -not -type d -printf '%p %l\\n' 2>/dev/null
find /var/lib/libvirt/swtpm -mindepth 1 -maxdepth 1 -printf '%p \\n' 2>/dev/null || true`
const DEFINED = `grep -Ho "<source file='[^']*'" /etc/libvirt/qemu/*.xml || true`

export interface Found {
  state: State
  /** The current files of the disks of each VM. */
  pathsOf: ReadonlyMap<string, string[]>
  basesOf: ReadonlyMap<string, ReadonlySet<string>>
}

/** All files, with the targets of links. */
export async function listFiles(context: Pick<StageContext, 'run'>): Promise<Map<string, string>> {
  const lines = (await context.run(LIST, TASK_MS)).split('\n').filter(Boolean)
  return new Map(lines.map(line => line.split(' ') as [string, string]))
}

/** A file that belongs to a VM is named after it, by its id or its name. */
const namesOf = (path: string) => [
  ...(path.match(UUID) ?? []),
  ...path.split('/').map(part => part.replace(/^domain-\d+-/, '').replace(/\.(xml|log|pid|monitor|sock)$/, '')),
]

/**
 * Compares the API with files, definitions, processes and libvirt's list. Returns what is wrong, or what VMs contain.
 * `before` are the files of the host when it was empty.
 */
export async function takeInventory(
  context: StageContext,
  before: ReadonlyMap<string, string>,
): Promise<Found | { wrong: string[] }> {
  const { api } = context
  const all = async <T>(kind: string) => (await api.get<{ items: T[] }>(`/api/v1/${kind}`)).items
  const running = await all<Task>('tasks?status=running')
  const [vms, volumes] = [await all<Vm>('vms?limit=1000'), await all<Volume>('volumes?limit=1000')]
  const [images, uploads] = [await all<Image>('images?limit=1000'), await all<Upload>('uploads')]
  const wrong = running.map(({ title }) => `still running: ${title}`)
  for (const { name, state } of [...vms, ...volumes]) {
    if (state.phase !== 'ready' || state.taskId !== null) wrong.push(`${name} is ${state.phase}, task ${state.taskId}`)
    if (state.problem !== null) wrong.push(`${name}: ${state.problem}`)
  }
  const snapshots = new Map<string, SnapshotList['items']>()
  for (const { id, name } of vms) {
    const { items } = await api.get<SnapshotList>(`/api/v1/vms/${id}/snapshots`)
    for (const each of items) if (each.state.phase !== 'ready') wrong.push(`${each.name} of ${name} is not ready`)
    snapshots.set(id, items)
  }
  for (const { name, state } of volumes) if (state.attachedTo === null) wrong.push(`no VM has the volume ${name}`)
  if (wrong.length > 0) return { wrong }

  await context.emptyBin()
  const defined = (await context.virsh('list --all --name')).split('\n').filter(Boolean)
  if (!isDeepStrictEqual(defined.sort(), vms.map(({ name }) => name).sort())) wrong.push(`libvirt has ${defined}`)
  const tools = await context.run('pgrep -l "qemu-img|qemu-io|qemu-nbd" || true')
  if (tools !== '') wrong.push(`these still run: ${tools}`)
  const files = await listFiles(context)
  const resources = [...vms, ...volumes, ...images, ...uploads, ...[...snapshots.values()].flat()]
  const known = new Set(resources.flatMap(({ id, name }) => [id, name]))
  for (const path of files.keys())
    if (!before.has(path) && !namesOf(path).some(each => known.has(each))) wrong.push(`a file is left: ${path}`)

  const sources = (await context.run(DEFINED)).split('\n')
  const owners = new Map(vms.flatMap(vm => vm.config.disks.map(disk => [disk.volumeId, vm] as const)))
  const current = new Map<string, string>()
  for (const { id, name, state } of volumes) {
    const [path = ''] = state.files
    current.set(id, path)
    const vm = owners.get(id)
    if (!sources.some(line => line === `/etc/libvirt/qemu/${vm?.name}.xml:<source file='${path}'`))
      wrong.push(`${vm?.name} is not defined with ${path}`)
    const own = [...files].filter(([file]) => basename(file).startsWith(id))
    const links = own.filter(([, target]) => target !== '')
    if (links.length !== 1 || links[0]?.[1] !== basename(path)) wrong.push(`${name} has the links ${links}`)
    // One that the VM writes to, and one for each snapshot.
    const expected = 1 + (snapshots.get(vm?.id ?? '')?.length ?? 0)
    if (own.length - 1 !== expected || own.some(([file]) => dirname(file) !== dirname(path)))
      wrong.push(`${name} has ${own.map(([file]) => file)} and should have ${expected} files`)
  }
  if (wrong.length > 0) return { wrong }

  const paths = [...current.values()]
  const sums = new Map((await contentsOf(context, paths)).map((sum, index) => [paths[index] ?? '', sum]))
  const pathsOf = new Map(vms.map(vm => [vm.name, vm.config.disks.map(disk => current.get(disk.volumeId) ?? '')]))
  const ownerOf = (path: string) => owners.get(path.match(UUID)?.at(-1) ?? '')?.name ?? ''
  const basesOf = new Map(
    vms.map(({ name, config }) => {
      const chains = volumes.filter(({ id }) => config.disks.some(disk => disk.volumeId === id))
      const bases = chains.flatMap(({ state }) => state.files.map(ownerOf)).filter(base => base !== name)
      return [name, new Set(bases)] as const
    }),
  )
  const machines = vms.map(({ id, name, config, state }) => {
    const disks = (pathsOf.get(name) ?? []).map(path => sums.get(path) ?? '')
    const taken = (snapshots.get(id) ?? []).map(each => [each.name, []])
    const isOn = state.power === 'running'
    return [name, { isOn, template: config.template ?? false, disks, snapshots: Object.fromEntries(taken) }]
  })
  const state: State = {
    machines: Object.fromEntries(machines),
    images: Object.fromEntries(images.map(({ name }) => [name, ''])),
    uploads: uploads.map(({ name }) => name),
  }
  return { state, pathsOf, basesOf }
}

/** Checksums of what guests read in these disks, also while they run. */
export async function contentsOf(context: StageContext, paths: readonly string[]): Promise<string[]> {
  const disks = paths.map(path => ({ path }))
  const commands = readingOf(disks, { shared: true }).map(each => `'${each}'`)
  return checksumsOf(await context.run(`qemu-io ${commands.join(' ')} | grep -E '^[0-9a-f]{8}: '`, TASK_MS), disks)
}
