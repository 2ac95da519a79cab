import { parseDocument } from 'yaml'
import { parseAnswers, withLineFeeds } from './answers.ts'

/** Values of one machine, for answer files that are used for many. */
export interface MachineValues {
  hostName: string | null
  /** Address that progress and result are sent to. */
  webhook: string
}

/** A valid answer file, completed with the values of one machine. Pure. */
export function fillAnswers(text: string, { hostName, webhook }: MachineValues): string {
  const document = parseDocument(withLineFeeds(text), { version: '1.2' })
  if (hostName !== null) document.set('hostName', hostName)
  document.set('webhook', { url: webhook })
  return document.toString()
}

const PASSWORD = ['administrator', 'password']

/** The administrator's password in such a file; undefined if it contains a hash instead. */
export function passwordIn(text: string): string | undefined {
  const parsed = parseAnswers(text)
  return parsed.ok ? parsed.answers.administrator?.password?.reveal() : undefined
}

/** The same file with the password replaced by its hash (PHC string). Pure. */
export function withPasswordHash(text: string, hash: string): string {
  const document = parseDocument(withLineFeeds(text), { version: '1.2' })
  document.deleteIn(PASSWORD)
  document.setIn(['administrator', 'passwordHash'], hash)
  return document.toString()
}
