import { tryParseStored } from '../../core/lib/parse-stored.ts'
import { readTextNow, replaceFile } from '../../system/files/files.ts'
import type { MembershipFiles } from '../membership/membership.ts'
import { KeySet } from './key-set.rules.ts'

/** Undefined before the first rotation, and for a damaged file: the PEM files apply then. */
function storedKeySet(files: MembershipFiles): KeySet | undefined {
  const text = readTextNow(files.keys)
  try {
    return text === undefined ? undefined : tryParseStored(KeySet, JSON.parse(text))
  } catch {
    return undefined
  }
}

export function readKeySet(files: MembershipFiles): KeySet {
  const stored = storedKeySet(files)
  if (stored !== undefined) return stored
  const read = (path: string) => readTextNow(path) ?? ''
  const active = { certificate: read(files.ca), key: read(files.caKey) }
  const own = { certificate: read(files.cert), key: read(files.key) }
  return { format: 1, active, own, trusted: [active], retired: [], incomplete: false, rotatedAt: null }
}

/** Four files cannot be replaced atomically, so they are derived from one, again at every start. */
export async function restorePemFiles(files: MembershipFiles): Promise<void> {
  const keys = storedKeySet(files)
  if (keys === undefined) return
  const contents = {
    [files.ca]: keys.trusted.map(({ certificate }) => certificate).join(''),
    [files.caKey]: keys.active.key,
    [files.cert]: keys.own.certificate,
    [files.key]: keys.own.key,
  }
  for (const [path, text] of Object.entries(contents))
    if (readTextNow(path) !== text) await replaceFile(path, text, 0o600)
}

export async function writeKeySet(files: MembershipFiles, keys: KeySet): Promise<void> {
  await replaceFile(files.keys, JSON.stringify(keys), 0o600)
  await restorePemFiles(files)
}
