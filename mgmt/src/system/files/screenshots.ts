import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { makeDirectory, removeTree, replaceFile } from './files.ts'

export type Screenshots = ReturnType<typeof screenshotsIn>

/** The screen of the last boot test of each VM in a backup target or a wave, on the host that ran it: too large for the store. */
export function screenshotsIn(root: string) {
  const pathOf = (groupId: string, vmId: string) => join(root, groupId, `${vmId}.png`)
  return {
    async save(groupId: string, vmId: string, png: Buffer): Promise<void> {
      await makeDirectory(join(root, groupId), 0o700)
      await replaceFile(pathOf(groupId, vmId), png, 0o600)
    },
    read: (groupId: string, vmId: string) => readFile(pathOf(groupId, vmId)).catch(() => undefined),
    forget: (groupId: string) => removeTree(join(root, groupId)),
  }
}
