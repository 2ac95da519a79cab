import { basename, join } from 'node:path'
import * as files from '../../system/files/files.ts'
import { backingOf, movedWith, OWNER } from '../driver/volume.files.ts'

interface Found {
  path: string
  base: string | undefined
  /** When it was last written. */
  at: number
}

/**
 * Files that the service creates: `<id>.qcow2` and `<id>.N.qcow2`. Other tools create files with other names on top of
 * them.
 */
const OWN = /^[0-9a-f-]{36}(?:\.\d+)?\.qcow2$/

/** Much faster than `localeCompare` for thousands of names. */
const byNumber = new Intl.Collator('en', { numeric: true }).compare

const latest = (all: readonly Found[]) =>
  all.reduce<Found | undefined>((last, each) => (last === undefined || each.at >= last.at ? each : last), undefined)

async function read(directory: string) {
  const found = new Map<string, Found>()
  const links = new Map<string, string>()
  /** Ids of volumes; undefined for a file with another name. */
  const unreadable = new Set<string | undefined>()
  // In the order of their numbers, which decides between files with the same modification time.
  const names = (await files.listNames(directory)).sort(byNumber)
  for (const name of names) {
    const path = join(directory, name)
    const target = await files.linkTarget(path)
    const at = await files.modifiedAt(path)
    if (target !== undefined) links.set(path, target)
    // A file is not in use before it has its final name.
    if (target !== undefined || at === undefined || name.endsWith('.new')) continue
    try {
      const base = (await backingOf(path))?.path
      found.set(path, { path, at, base: base && (movedWith(directory, base, names) ?? base) })
    } catch (error) {
      if (!files.isDirectory(error)) unreadable.add(OWNER.exec(name)?.[1])
    }
  }
  return { found, links, unreadable }
}

/**
 * For each volume in `directory` the file that it continues in, by id: as far as the files themselves tell, for volumes
 * whose records or links are lost.
 *
 * The link `<id>.qcow2` names it, also when it is missing: no VM may continue in an older one, as if that were the newest.
 * Where the link was not copied with the files, it is the newest one that nothing is built on:
 * what others are built on is never written to again. On top of it may be files of other tools, of which the one that was
 * written last counts: a file that was merged into the one below it is older than that.
 */
export async function currentFiles(directory: string): Promise<Map<string, string>> {
  const { found, links, unreadable } = await read(directory)
  const chainOf = (path: string) => {
    const chain: Found[] = []
    for (let at = found.get(path); at !== undefined && !chain.includes(at); at = found.get(at.base ?? ''))
      chain.push(at)
    return chain
  }
  const volumes = new Map<string, { own: Found[]; others: { file: Found; chain: Found[] }[] }>()
  /** By the path of a file, the volumes with a file of ours on top of it. */
  const above = new Map<string, Set<string>>()
  for (const file of found.values()) {
    const chain = chainOf(file.path)
    const id = chain.flatMap(each => OWNER.exec(basename(each.path))?.[1] ?? [])[0]
    if (id === undefined) continue
    const { own, others } = volumes.get(id) ?? { own: [], others: [] }
    volumes.set(id, { own, others })
    if (!OWN.test(basename(file.path))) {
      others.push({ file, chain })
      continue
    }
    own.push(file)
    if (file.base !== undefined) above.set(file.base, (above.get(file.base) ?? new Set()).add(id))
  }

  const current = new Map<string, string>()
  for (const [id, { own, others }] of volumes) {
    // The backing file of an unreadable one looks like the newest file, and would be written to.
    if (unreadable.has(id) || unreadable.has(undefined)) continue
    const target = links.get(join(directory, `${id}.qcow2`))
    if (target !== undefined && !found.has(target)) {
      current.set(id, target)
      continue
    }
    const linked = found.get(target ?? '')
    const made = linked ?? latest(own.filter(({ path }) => above.get(path)?.has(id) !== true))
    // Linked clones are based on it: it is a part of them, and must not be written to.
    if (made === undefined || [...(above.get(made.path) ?? [])].some(other => other !== id)) continue
    const onTop = others.filter(({ chain }) => chain.includes(made)).sort((a, b) => a.chain.length - b.chain.length)
    current.set(id, latest([made, ...onTop.map(({ file }) => file)])?.path ?? made.path)
  }
  return current
}
