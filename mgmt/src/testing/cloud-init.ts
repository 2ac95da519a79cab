import { fileURLToPath } from 'node:url'
import { exec } from '../system/exec.ts'
import { unpacked } from './debian-tools.ts'

/** What cloud-init makes of user data in an image of Debian. Only `warnings` is there when it fails. */
export interface ReadByCloudInit {
  warnings: string[]
  config?: Record<string, unknown>
  users?: Record<string, Record<string, unknown>>
  /** Who gets the password and the keys at the top level. */
  defaultUser?: string | null
  /** `runcmd` as a script. */
  commands?: string
  scripts?: string[]
}

const READER = fileURLToPath(new URL('read-user-data.py', import.meta.url))

/** Reads the files `user-data` of several VMs with cloud-init's own code. */
export async function readByCloudInit(files: readonly string[]): Promise<ReadByCloudInit[]> {
  const args = [READER, await unpacked('cloud-init.sh')]
  const { stdout } = await exec('/usr/bin/python3', args, { input: JSON.stringify(files), timeoutMs: 120_000 })
  return JSON.parse(stdout)
}
