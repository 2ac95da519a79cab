import { ExecError, exec } from '../exec.ts'
import { access, type RbdPool } from './rbd.ts'

/** rados(8): the objects below the disk images in a Ceph pool. */

const READ_MS = 30_000

const onObject = async (at: RbdPool, verb: string, ...args: string[]): Promise<string> =>
  (await exec('rados', [...access(at), '--pool', at.pool, verb, ...args], { timeoutMs: READ_MS })).stdout

/** Tags of an object in the pool; undefined when there is no such object. */
export async function readTags(at: RbdPool, object: string): Promise<string[] | undefined> {
  try {
    return (await onObject(at, 'listomapkeys', object)).split('\n').filter(Boolean)
  } catch (error) {
    if (error instanceof ExecError && /omap key set .*\(2\)/.test(error.stderr)) return undefined
    throw error
  }
}

/** Also creates the object. */
export const addTag = (at: RbdPool, object: string, tag: string): Promise<string> =>
  onObject(at, 'setomapval', object, tag, '')
export const removeTag = (at: RbdPool, object: string, tag: string): Promise<string> =>
  onObject(at, 'rmomapkey', object, tag)
