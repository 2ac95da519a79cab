import { mkdir, open, readFile, rename, rm, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'
import { parseStored } from '../../core/lib/parse-stored.ts'

/**
 * This host's local record of its cluster. The file is authoritative: with it, the host is a member; without it, it is
 * on its own, whatever else a crash has left behind.
 */
export const Membership = z.strictObject({
  format: z.literal(1),
  clusterId: Id,
  /** Increases when some hosts continue without the others, who then follow them: the last decision applies. */
  generation: z.number().int().min(1),
  /** The last known endpoints of etcd, the nearest first, until the records of the members are read. */
  endpoints: z.array(z.strictObject({ hostId: Id, url: z.url() })),
})
export type Membership = z.infer<typeof Membership>

/** Files of a member, below the service's state directory. Only root can read them. */
export function membershipFiles(stateDir: string) {
  const directory = join(stateDir, 'cluster')
  return {
    directory,
    /** The files at the time when the membership could not be read. */
    damaged: `${directory}-damaged`,
    membership: join(directory, 'membership.json'),
    /** This host's copy of the shared records. A cluster that some hosts have continued starts another one. */
    copy: (generation: number) => join(directory, `copy-${generation}.db`),
    /** The cluster's own CA, whose key every member has, and this host's certificate. */
    ca: join(directory, 'ca.pem'),
    caKey: join(directory, 'ca.key'),
    cert: join(directory, 'cert.pem'),
    key: join(directory, 'key.pem'),
    /** The source of the four above, from the first key rotation on. */
    keys: join(directory, 'keys.json'),
  }
}
export type MembershipFiles = ReturnType<typeof membershipFiles>

/** The file exists, but does not contain a valid membership. */
export class DamagedMembershipError extends Error {
  constructor(path: string, cause: unknown) {
    super(`${path} is damaged`, { cause })
    this.name = 'DamagedMembershipError'
  }
}

/** Undefined on a host without a cluster. Other errors than `DamagedMembershipError` are temporary. */
export async function readMembership(files: MembershipFiles): Promise<Membership | undefined> {
  let text: string
  try {
    text = await readFile(files.membership, 'utf8')
  } catch (error) {
    const code = error instanceof Error && 'code' in error ? error.code : undefined
    if (code === 'ENOENT') return undefined
    // A bad sector is permanent. If the whole disk has failed, the file cannot be set aside either, and is read again
    // later.
    throw code === 'EIO' ? new DamagedMembershipError(files.membership, error) : error
  }
  try {
    return parseStored(Membership, JSON.parse(text))
  } catch (cause) {
    throw new DamagedMembershipError(files.membership, cause)
  }
}

const syncDirectory = async (path: string) => {
  const directory = await open(path)
  try {
    await directory.sync()
  } finally {
    await directory.close()
  }
}

/** Makes this host a member, atomically, also in a power failure. */
export async function writeMembership(files: MembershipFiles, membership: Membership): Promise<void> {
  await mkdir(files.directory, { recursive: true, mode: 0o700 })
  const text = `${JSON.stringify(Membership.parse(membership), undefined, 2)}\n`
  await writeFile(`${files.membership}.new`, text, { mode: 0o600, flush: true })
  await rename(`${files.membership}.new`, files.membership)
  await syncDirectory(files.directory)
}

/** Ends the membership of this host. The other files are kept, because they are needed to leave the cluster. */
export async function endMembership(files: MembershipFiles): Promise<void> {
  await rm(files.membership, { force: true })
  await syncDirectory(files.directory).catch(() => {})
}

/** Ends the membership although the host did not leave, and keeps the files for a later analysis. */
export async function setMembershipAside(files: MembershipFiles): Promise<void> {
  await rm(files.damaged, { recursive: true, force: true })
  await rename(files.directory, files.damaged)
  await syncDirectory(dirname(files.directory))
}

/** Deletes the copy of a cluster that some hosts have continued. */
export async function removeCopy(files: MembershipFiles, generation: number): Promise<void> {
  for (const end of ['', '-wal', '-shm']) await rm(`${files.copy(generation)}${end}`, { force: true })
}

/** Deletes the files of a membership that has ended. */
export async function removeMembershipFiles(files: MembershipFiles): Promise<void> {
  await rm(files.directory, { recursive: true, force: true })
  await syncDirectory(dirname(files.directory))
}
