import { chmod, chown, stat } from 'node:fs/promises'

const PERMISSIONS = 0o777
const ANYONE = 0o666

/**
 * When libvirt stops a domain, it takes its disk files away from QEMU's user. On NFS, that also locks out a QEMU on
 * another host. This keeps the files accessible during `stop`, and then restores their owners. A server that refuses these
 * changes refuses libvirt's too.
 */
export async function keepingOwners(paths: readonly string[], stop: () => Promise<void>): Promise<void> {
  const ignore = () => undefined
  const found = await Promise.all(paths.map(async path => ({ path, before: await stat(path).catch(ignore) })))
  const files = found.flatMap(({ path, before }) => (before?.isFile() ? [{ path, before }] : []))
  for (const { path } of files) await chmod(path, ANYONE).catch(ignore)
  try {
    await stop()
  } finally {
    for (const { path, before } of files) {
      await chown(path, before.uid, before.gid).catch(ignore)
      await chmod(path, before.mode & PERMISSIONS).catch(ignore)
    }
  }
}
