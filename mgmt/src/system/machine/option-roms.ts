import { readFile } from 'node:fs/promises'
import { optionRomsIn, parseEventLog } from './tpm-event-log.parse.ts'

const EVENT_LOG = '/sys/kernel/security/tpm0/binary_bios_measurements'

/** The devices whose option ROMs ran at this boot; null without a readable event log of a TPM 2.0. */
export async function readOptionRoms(file = EVENT_LOG): Promise<string[] | null> {
  try {
    return optionRomsIn(parseEventLog(await readFile(file)))
  } catch {
    return null
  }
}
