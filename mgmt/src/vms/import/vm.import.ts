import type { ResourceRef } from '../../core/api/common.schema.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { newId } from '../../core/lib/id.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { presetGrowth, presetPlatform } from '../../model/hardware/presets.rules.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'
import type { ArchiveContent, ArchivedFile, OpenedArchive } from '../../storage/archive/archive.port.ts'
import { newMac } from '../context/vm.checks.ts'
import { DRIVES } from '../context/vm.media.ts'
import { storedModel } from '../devices/devices.rules.ts'
import { newIdentity } from '../devices/identity.ts'
import { buildVm, undoCreate } from '../lifecycle/vm.create.ts'
import { poolForNewVm } from '../lifecycle/vm.default-pool.ts'
import type { Step } from '../lifecycle/vm.plan.ts'
import { runSteps } from '../lifecycle/vm.steps.ts'
import { withoutPrivileges } from '../restrictions/restrictions.rules.ts'
import type { VmBasics, VmContext } from '../vm.context.ts'
import { volumeName } from '../vm.rules.ts'
import type { StoredVm } from '../vm.store.ts'
import { type Chain, filesOfChain } from './chain.rules.ts'
import { missingDisks } from './contents.rules.ts'
import { bootLoadersOf } from './guest.rules.ts'
import { manifestParser } from './import.parser.ts'
import type { VmImport } from './import.schema.ts'
import { archivedFinder, verifyManifest } from './manifest.ts'
import type { ImportPlan } from './plan.rules.ts'
import { inTurnOfUser, planInSandbox } from './planning.ts'
import { ownersIn } from './preview.ts'
import { reportOf, whyNoBoot } from './report.rules.ts'
import { settingsToImport } from './settings.rules.ts'
import { refused, type SourceFile, short } from './source.rules.ts'

type Context = VmBasics & Pick<VmContext, 'checks' | 'virtualisation' | 'presets' | 'forget' | 'assertCan' | 'task'>

/** The config without disks and CDs. Throws when this host cannot create such a VM. */
export async function configFor(context: Context, plan: ImportPlan): Promise<VmConfig> {
  const { core, checks } = context
  const { source, description, cpus, sockets, threads, memoryMiB, firmware, tags } = plan
  const guestType = plan.guest.type
  const own = settingsToImport(plan)
  const platform = presetPlatform(
    { firmware, hardwareVirtualisation: own?.hardwareVirtualisation },
    { guestType, virtualisation: context.virtualisation(core.hostId) },
  )
  const presets = (await context.presets())({ guestType, cpus, ...platform })
  checks.host(core.hostId)
  checks.platform({ ...platform, guestType }, core.hostId)
  checks.disks(
    { firmware, bootOrder: source.bootOrder },
    plan.disks.map(({ bus }) => bus),
  )
  const nics: VmConfig['nics'] = []
  for (const [index, { networkId, mac = newMac(), model, pciSlot, source: nic }] of plan.nics.entries()) {
    if (networkId === undefined) continue
    const name = source.settings?.nics[index]?.name
    await checks.network(networkId)
    checks.mac(
      mac,
      nics.map(each => each.mac),
    )
    nics.push({
      id: newId(),
      ...(name && { name }),
      networkId,
      mac,
      ...storedModel(model),
      ...(pciSlot && { pciSlot }),
      ...(!nic.connected && { connected: false }),
    })
  }
  const config: VmConfig = {
    description,
    guestType,
    cpus,
    memoryMiB,
    ...presetGrowth({ guestType, cpus, memoryMiB }),
    // CPU hot-plug would add cores to each socket, and the guest would find its CPUs in fewer sockets.
    ...(sockets * threads > 1 && { sockets, threads, maxCpus: cpus }),
    ...presets,
    ...platform,
    ...(plan.secureBoot && { secureBoot: true }),
    ...(source.tpm && { tpm: true }),
    ...newIdentity(plan.identity),
    autostart: false,
    bootOrder: source.bootOrder,
    cdromImageId: null,
    disks: [],
    nics,
    tags,
    ...Object.fromEntries(Object.entries(own ?? {}).filter(([, value]) => value !== undefined)),
  }
  if (own !== undefined) checks.cpuLayout(config, core.hostId)
  return config
}

/** The boot entries of a guest stay behind with its former firmware. Call this before its first start. */
export async function presetBootEntries({ driver }: Pick<Context, 'driver'>, { id, config }: StoredVm): Promise<void> {
  if (config.firmware === 'uefi')
    await driver.secureBoot.createVariables(id, {
      secureBoot: config.secureBoot === true,
      loaders: bootLoadersOf(config.guestType),
    })
}

/** The file of a disk. QEMU reads a disk that is one sparse file directly, and any other through its extents. */
function contentOf(file: SourceFile, chain: Chain | undefined, files: readonly ArchivedFile[]): ArchivedFile {
  const find = archivedFinder(files)
  const existing = (wanted: SourceFile) => {
    const found = find(wanted)?.file
    if (found === undefined) throw refused(missingDisks([wanted.name]))
    return found
  }
  const [current] = chain ?? []
  if (chain === undefined || current === undefined) return existing(file)
  if (filesOfChain(chain).length === 1) return existing(current)
  const layers = chain.map(({ extents }) =>
    extents.flatMap(extent => existing(extent).parts.map(part => ({ ...extent, part }))),
  )
  return { ...existing(current), layers }
}

function volumeSteps(
  { name, disks, source }: ImportPlan,
  files: readonly ArchivedFile[],
  poolId: string | undefined,
): Step[] {
  return disks.map(({ source: { file, sizeBytes, unitBytes }, bus, chain, serial }, index) => {
    const content = file ? { ...contentOf(file, chain, files), capacity: { bytes: sizeBytes, unitBytes } } : undefined
    const volume = { name: volumeName(name, index + 1), sizeBytes, imageId: null, poolId, content }
    const { name: diskName, limits } = source.settings?.disks[index] ?? {}
    return { kind: 'createVolume', diskId: newId(), diskName, bus, limits, serial, ...volume }
  })
}

function checkFiles({ files: { problems } }: ImportPlan): void {
  if (problems.length > 0) throw refused(problems.join(' '))
}

/** Adds the CDs to the images and inserts them. `imageIds` receives each image as soon as it exists. */
async function insertCds(
  { records, tools }: Pick<VmContext, 'records' | 'tools'>,
  vmId: string,
  { name, cds }: ImportPlan,
  { files, imageIds }: { files: readonly ArchivedFile[]; imageIds: string[] },
  task: TaskContext,
): Promise<void> {
  const find = archivedFinder(files)
  for (const cd of cds) {
    const [file, drive = 'cdromImageId'] = [find(cd)?.file, DRIVES[imageIds.length]]
    const wanted = {
      name: `${name.slice(0, 54)}-cd-${imageIds.length + 1}`,
      projectId: records.known(vmId).projectId,
      description: `${cd.name}, imported with ${name}`,
    }
    const image = file && (await tools.storage.archives.toImage(file, wanted, task))
    if (image === undefined) {
      task.log(`${short(cd.name)} is ${file ? 'not an ISO' : 'missing'}: its drive stays empty`)
      continue
    }
    imageIds.push(image.id)
    await records.update(vmId, ({ config }) => ({ config: { ...config, [drive]: image.id } }))
  }
}

/** A damaged archive cannot be imported with other options, or on a retry. */
const isDamaged = (error: unknown) =>
  error instanceof ApiError && error.code === 'verification_failed' && error.details?.field === undefined

/**
 * Creates a VM from an uploaded OVA, VMware folder or Proxmox backup. The upload is deleted when the VM exists, or when
 * the archive is damaged; after any other failure it is kept for another attempt.
 */
export async function importVm(
  context: Context,
  wanted: VmImport,
  by: Requestor,
): Promise<{ task: Task; vmId: string }> {
  const { archives } = context.tools.storage
  const { ref, descriptor } = await inTurnOfUser(by.name, () => archives.open(wanted.uploadId))
  const withFiles: OpenedArchive['withFiles'] = (task, use) => archives.withFiles(ref.id, task, use)
  return await importOpened(context, { descriptor, withFiles, upload: ref }, wanted, by)
}

/** The same from any archive. Only an `upload` is locked and deleted. */
export async function importOpened(
  context: Context,
  { descriptor, withFiles, upload }: OpenedArchive & { upload?: ResourceRef },
  wanted: Omit<VmImport, 'uploadId'>,
  by: Requestor,
): Promise<{ task: Task; vmId: string }> {
  const { core, records, checks, tools } = context
  const { archives } = tools.storage
  const { projectId, poolId = await poolForNewVm(context, wanted) } = wanted
  const plan = await planInSandbox(core, { descriptor, request: wanted }, by)
  checkFiles(plan)
  await checks.pool(poolId)
  const config = withoutPrivileges(await configFor(context, plan))
  if (wanted.start) delete config.template
  const imageIds: string[] = []

  const copy = async (
    record: StoredVm,
    { files, descriptor: complete = descriptor }: ArchiveContent,
    task: TaskContext,
  ) => {
    // The files of a compressed archive are only known now.
    const whole = await planInSandbox(core, { descriptor: complete, request: wanted }, by)
    checkFiles(whole)
    const { changed, actions, problems } = reportOf(whole, ownersIn(context, record.id))
    for (const line of [...problems, ...changed, ...actions]) task.log(line)
    const steps = volumeSteps(whole, files, poolId)
    // Another import may have taken a MAC address at the same moment. A guest that will not boot is still imported:
    // its disks are intact, and their bus can be changed.
    const conflict = problems.find(problem => problem !== whyNoBoot(whole))
    if (conflict !== undefined) throw new ApiError('in_use', conflict)
    const readManifest = (text: string) => core.parsers.run(manifestParser, text, { caller: `user ${by.name}` })
    if (wanted.verifyManifest !== false) await verifyManifest(archives, readManifest, files, whole.files.needed, task)
    await runSteps(tools, record.id, steps, task)
    await insertCds(context, record.id, whole, { files, imageIds }, task)
  }

  const run = async (record: StoredVm, task: TaskContext) => {
    const finish: Step[] = [
      { kind: 'define' },
      { kind: 'setReady' },
      ...(wanted.start ? [{ kind: 'start' } as const] : []),
    ]
    try {
      await withFiles(task, content => copy(record, content, task))
      await presetBootEntries(context, record)
      await runSteps(tools, record.id, finish, task)
    } catch (error) {
      await undoCreate(context, record.id, task)
      // If only the start failed, the VM exists.
      const exists = records.find(record.id) !== undefined
      if (!exists) for (const id of imageIds) await archives.removeImage(id)
      if (upload && (exists || isDamaged(error))) await archives.remove(upload.id)
      throw error
    }
    if (upload) await archives.remove(upload.id)
  }
  const spec = { kind: 'vm.import', title: `Import virtual machine ${plan.name}`, by, more: upload ? [upload] : [] }
  return await buildVm(context, { name: plan.name, projectId, config, hostId: core.hostId }, spec, run)
}
