import { ApiError } from '../../core/api/errors.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { ArchivedFile, ArchivePort } from '../../storage/archive/archive.port.ts'
import { isOvf } from '../../storage/content/exported-vm.rules.ts'
import type { parseManifest } from '../ovf/manifest.rules.ts'
import { fileFinder } from './files.rules.ts'
import { refused, short } from './source.rules.ts'

/** A file of the archive by the name that a descriptor or manifest uses, with its chunks as one file. */
export function archivedFinder(files: readonly ArchivedFile[]) {
  const byName = new Map(files.map(file => [file.name, file]))
  const find = fileFinder([...byName.keys()])
  return (wanted: Parameters<typeof find>[0]): { file: ArchivedFile; names: string[] } | undefined => {
    const names = find(wanted) ?? []
    const found = names.flatMap(name => byName.get(name) ?? [])
    const [first] = found
    if (first === undefined) return undefined
    return {
      file: found.length === 1 ? first : { ...first, name: wanted.name, parts: found.flatMap(({ parts }) => parts) },
      names,
    }
  }
}

/** The disks may well be intact, so the upload is kept for an import without the manifest. */
const doubtful = (reason: string) =>
  new ApiError(
    'verification_failed',
    `${reason} If that is expected, import it again without verifying the manifest.`,
    {
      details: { field: 'verifyManifest' },
    },
  )

/**
 * Compares the OVF and the `needed` files with the manifest, if there is one. Its lines for other files, such as
 * VMware's NVRAM or the manifest itself, say nothing about the VM that is created.
 */
export async function verifyManifest(
  archives: ArchivePort,
  read: (text: string) => Promise<ReturnType<typeof parseManifest>>,
  files: readonly ArchivedFile[],
  needed: readonly string[],
  task: TaskContext,
): Promise<void> {
  const ovf = files.find(isOvf)?.name ?? ''
  const manifests = files.filter(({ name }) => name.toLowerCase().endsWith('.mf'))
  const manifest = manifests.find(({ name }) => name.slice(0, -3) === ovf.slice(0, -4)) ?? manifests[0]
  if (manifest === undefined || ovf === '') return
  const { entries, badLine } = await read(await archives.text(manifest))
  if (badLine !== undefined) throw doubtful(`Line ${badLine} of the manifest ${short(manifest.name)} cannot be read.`)
  const find = archivedFinder(files)
  const relevant = new Set([ovf, ...needed])
  const unverified = new Set(relevant)
  const digests = new Map<string, string>()
  for (const [name, lines] of Map.groupBy(entries, entry => entry.file)) {
    const { file, names = [] } = find({ name }) ?? {}
    if (file === undefined || !names.every(each => relevant.has(each))) continue
    for (const { algorithm, digest } of lines) {
      // However often a file is listed, it is read once.
      const key = `${algorithm} ${names.length} ${names[0]}`
      if (!digests.has(key)) task.log(`Verifying ${short(name)}`)
      digests.set(key, digests.get(key) ?? (await archives.digest(file, algorithm, task)))
      if (digests.get(key) === digest) continue
      const reason = `${short(name)} does not match its checksum in the manifest: it was modified or damaged.`
      throw file.name === ovf ? doubtful(reason) : refused(`${reason} Export or copy the VM again.`)
    }
    for (const each of names) unverified.delete(each)
  }
  if (unverified.size > 0) task.log(`The manifest has no checksum for ${short([...unverified].join(', '), 400)}`)
}
