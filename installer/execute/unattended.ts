import type { Answers } from '../answers.schema.ts'
import { type AnswerProblem, parseAnswers } from '../answers.ts'
import type { Facts } from '../facts.ts'
import { planText, refusalText } from '../plan.text.ts'
import { percentOf, progressText, throttledProgress } from '../progress.text.ts'
import { recoveryKeyText } from '../recovery.text.ts'
import type { Report } from '../tools/webhook.ts'
import { execute } from './execute.ts'
import { type LookPorts, planWithAllDisks } from './late-disks.ts'
import { fingerprintOf, ownInstallations, withFingerprint } from './own-installation.ts'
import type { Tools } from './tools.ts'

/** The source of the installation: the facts of the machine with its medium, and the tools that copy from it. */
export interface Source {
  facts(): Promise<Facts>
  tools: Tools
}

export interface UnattendedPorts extends LookPorts {
  source(): Promise<Source>
  report(answers: Answers, report: Report): Promise<string | undefined>
  /** Asks whether to carry out the plan that was shown. */
  confirm(): Promise<boolean>
  /** The medium has started it, not a user. */
  readonly isAutomatic?: boolean
  /** Runs with a signal that is aborted when the user presses Ctrl-C. */
  interruptible<T>(use: (signal: AbortSignal) => Promise<T>): Promise<T>
}

/** The result of an unattended installation. */
export type Outcome = { ok: true; after: Answers['after'] } | { ok: false; message: string }

const problemsText = (from: string, problems: readonly AnswerProblem[]): string =>
  problems.map(({ line, column, message }) => `${from}:${line}:${column}: ${message}`).join('\n')

/** The data in every report, as far as it is known by then. */
type About = Pick<Report, 'version' | 'hostName' | 'serial'>
type Tell = (event: Report['event'], percent: number, message: string) => Promise<void>

/** Installs according to an answer file: asks only for a confirmation, reports everything, and never guesses. */
export async function installUnattended(text: string, from: string, ports: UnattendedPorts): Promise<Outcome> {
  const parsed = parseAnswers(text)
  if (!parsed.ok) return { ok: false, message: `Nothing was written.\n${problemsText(from, parsed.problems)}` }
  const { answers, notes } = parsed
  if (notes.length > 0) ports.say(problemsText(from, notes))
  const about: About = { version: null, hostName: answers.hostName ?? null, serial: null }
  const tell: Tell = async (event, percent, message) => {
    const problem = await ports.report(answers, { event, ...about, percent, message })
    if (problem !== undefined) ports.say(problem)
  }
  try {
    return await attempt({ answers, fingerprint: fingerprintOf(text, answers) }, about, tell, ports)
  } catch (error) {
    // Any error: otherwise the receiver of the reports would wait for the end of this installation forever.
    const message = error instanceof Error ? error.message : String(error)
    await tell('failed', 0, message)
    return { ok: false, message }
  }
}

/** Rejects when it fails or is refused. */
async function attempt(
  { answers, fingerprint }: { answers: Answers; fingerprint: string },
  about: About,
  tell: Tell,
  ports: UnattendedPorts,
): Promise<Outcome> {
  const { say } = ports
  const source = await ports.source()
  const { facts, result } = await planWithAllDisks(answers, source.facts, ports)
  about.version = facts.image.version
  for (const warning of facts.machine.warnings ?? []) say(`Warning: ${warning}`)
  if (!result.ok) throw new Error(refusalText(result.refusals))
  const plan = withFingerprint(result.plan, fingerprint)
  const installed = ports.isAutomatic ? ownInstallations(plan, fingerprint) : []
  if (installed.length > 0) throw new Error(refusalText(installed))
  about.serial = plan.system.serial
  say(planText(plan))
  if (!(await ports.confirm())) return { ok: false, message: 'Nothing was written.' }
  await tell('started', 0, `Installing on ${plan.system.path}`)
  const begun = ports.now()
  const reports: Promise<void>[] = []
  let warnings: string[]
  const onProgress = throttledProgress(progress => {
    const words = progressText(progress, (ports.now() - begun) / 1000)
    say(words)
    reports.push(tell('progress', percentOf(progress), words))
  })
  // On the consoles only, never in reports or the journal.
  const showRecoveryKey = async (key: string) => say(recoveryKeyText(key))
  try {
    warnings = await ports.interruptible(signal => execute(plan, source.tools, { onProgress, signal, showRecoveryKey }))
    for (const warning of warnings) say(`Warning: ${warning}`)
  } finally {
    // The result comes last.
    await Promise.all(reports)
  }
  const message = `Installed in ${Math.round((ports.now() - begun) / 1000)} s.`
  say(message)
  await tell('succeeded', 100, [message, ...warnings].join('\n'))
  return { ok: true, after: plan.after }
}
