import { join } from 'node:path'
import { blockingFiles } from '../core/state/files.ts'
import { diskFullError, FULL } from '../core/state/space.rules.ts'
import { isFull } from '../core/state/space.ts'
import { makeDirectory, readText, replaceFile } from '../system/files/files.ts'
import { CANNOT_START, failureText } from './console-text.ts'
import { START_WITHOUT } from './repair.menu.ts'

async function adviceFor(error: unknown, stateDir: string): Promise<string> {
  if (diskFullError(error) !== undefined || (await isFull(stateDir))) return FULL
  const names = blockingFiles(stateDir)
  if (names.length === 0) throw error
  return `These files are damaged: ${names.join(', ')}. Check the system disk, then choose "${START_WITHOUT}" in the menu.`
}

/** Says on the console why the service cannot start, and what to do. */
export async function showStartFailure(
  { stateDir, runDir }: { stateDir: string; runDir: string },
  version: string,
  error: unknown,
): Promise<void> {
  const reason = String(error instanceof Error ? error.message : error).slice(0, 300)
  const advice = await adviceFor(error, stateDir).catch(
    () =>
      `The error is "${reason}". Choose "Logs" in the menu for details. If a reboot does not help, check the system disk.`,
  )
  const [path, text] = [join(runDir, 'console.txt'), failureText(version, advice)]
  await makeDirectory(runDir, 0o755)
  // The service is restarted every few seconds, and each write redraws the screen.
  if ((await readText(path)) !== text) await replaceFile(path, text, 0o600)
}

/** The text of the console, if the last start has failed. */
export async function readStartFailure(runDir: string): Promise<string | undefined> {
  const text = await readText(join(runDir, 'console.txt'))
  return text?.includes(CANNOT_START) ? text : undefined
}
