import { access, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { decodeExactly } from '../../mgmt/src/core/lib/decode-text.ts'
import { mounted } from '../../mgmt/src/system/disks/mount.ts'
import { waitForUdev } from '../../mgmt/src/system/disks/udevadm.ts'
import { MAX_CHARACTERS } from '../answers.ts'
import { commandLineWords } from '../medium.ts'

/** A second medium with this label contains `answers.yaml`. */
const LABEL = 'LQX-ANSWERS'
const MEDIUM = `/dev/disk/by-label/${LABEL}`
const FILE = 'answers.yaml'
/** A USB drive, and the disc in a management controller's virtual drive. */
const KINDS = ['vfat', 'iso9660'] as const
const DOWNLOAD_MS = 120_000
const RETRY_MS = 3_000
/** A USB drive takes a moment to appear, and the user is at the console anyway. */
const APPEAR_MS = 5_000
/** With a named answer file no user is waiting, and a management controller can take long to connect a medium. */
const NAMED_APPEAR_MS = 60_000
const LOOK_MS = 250

/** An answer file for this machine, and a description of its source. */
export interface FoundAnswers {
  text: string
  from: string
}

/** The parts of this machine that answer files come from; replaced in tests. */
export interface AnswerPlaces {
  commandLine(): Promise<string>
  /** Whether a device exists within this number of milliseconds. */
  appears(device: string, withinMs: number): Promise<boolean>
  mounted: typeof mounted
}

type Say = (text: string) => void

/** `what` names it if it is not text. */
export function textOf(bytes: Uint8Array, what: string): string {
  const decoded = decodeExactly(bytes)
  if ('text' in decoded) return decoded.text
  throw new Error(`${what}, line ${decoded.line}: ${decoded.message}`)
}

async function download(url: string): Promise<string> {
  const deadline = Date.now() + DOWNLOAD_MS
  for (;;) {
    try {
      const answer = await fetch(url, { redirect: 'follow', signal: AbortSignal.timeout(20_000) })
      if (!answer.ok) throw new Error(`the server responded with ${answer.status}`)
      const text = textOf(await answer.bytes(), 'the response')
      if (text.length > MAX_CHARACTERS) throw new Error('the response is too large for an answer file')
      return text
    } catch (error) {
      // The network may not be up yet.
      if (Date.now() > deadline) {
        const cause = error instanceof Error && error.cause instanceof Error ? error.cause : error
        throw new Error(`${url} cannot be read: ${cause instanceof Error ? cause.message : String(cause)}`)
      }
      await pause(RETRY_MS)
    }
  }
}

const exists = (path: string): Promise<boolean> =>
  access(path).then(
    () => true,
    () => false,
  )

async function appears(path: string, withinMs: number): Promise<boolean> {
  await waitForUdev()
  const deadline = Date.now() + withinMs
  while (!(await exists(path))) {
    if (Date.now() > deadline) return false
    await pause(LOOK_MS)
  }
  return true
}

const machine: AnswerPlaces = { commandLine: () => readFile('/proc/cmdline', 'utf8'), appears, mounted }

/**
 * Looks for an answer file on the medium labelled LQX-ANSWERS. `limiquantix.answers=` on the kernel command line names
 * another file there, such as one for each machine of a rack, or an http(s) URL. Undefined when there is none; rejects
 * when one is named but cannot be read.
 */
export async function findAnswers(say: Say, places = machine): Promise<FoundAnswers | undefined> {
  const named = commandLineWords(await places.commandLine()).get('limiquantix.answers') ?? ''
  if (/^https?:\/\//.test(named)) return { text: await download(named), from: named }
  const path = named || FILE
  if (await mediumAppears(named, say, places)) {
    return { text: await readFromMedium(path, places), from: `${path} on the medium ${LABEL}` }
  }
  if (named === '') return undefined
  throw new Error(`there is no medium labelled ${LABEL} with the answer file ${named}`)
}

async function mediumAppears(named: string, say: Say, places: AnswerPlaces): Promise<boolean> {
  if (await places.appears(MEDIUM, APPEAR_MS)) return true
  if (named === '') return false
  say(`Waiting up to a minute for the medium ${LABEL} with the answer file ${named}.`)
  return await places.appears(MEDIUM, NAMED_APPEAR_MS)
}

const readFromMedium = (path: string, places: AnswerPlaces): Promise<string> =>
  places.mounted(MEDIUM, { type: KINDS, readOnly: true }, async dir => {
    const bytes = await readFile(join(dir, path)).catch((cause: unknown) => {
      throw new Error(`the medium ${LABEL} has no readable file ${path}`, { cause })
    })
    return textOf(bytes, path)
  })
