import { readFile } from 'node:fs/promises'
import { createInterface } from 'node:readline/promises'
import { setTimeout as pause } from 'node:timers/promises'
import { isatty, ReadStream, WriteStream } from 'node:tty'
import { isAtScreen, loadLayout } from '../mgmt/src/system/machine/keyboard.ts'
import { readHardwareInterfaces } from '../mgmt/src/system/machine/sys.ts'
import { powerOff, reboot, startUnit } from '../mgmt/src/system/systemd/systemctl.ts'
import type { Answers } from './answers.schema.ts'
import { Gone, ttyTerminal } from './dialogue/tty.ts'
import { installUnattended } from './execute/unattended.ts'
import { findAnswers, textOf } from './tools/answers-source.ts'
import { claim } from './tools/claim.ts'
import { consoles } from './tools/consoles.ts'
import { readFacts, readMedium, toolsFor } from './tools/index.ts'
import { interruptible } from './tools/interrupt.ts'
import { report } from './tools/webhook.ts'
import { wizard } from './wizard/wizard.ts'

export interface InstallOptions {
  /** An answer file; without it, the medium decides (`auto`), or the user. */
  answers?: string | undefined
  auto?: boolean | undefined
  /** With `answers`: carries out the plan without a confirmation. */
  yes?: boolean | undefined
}

async function restartOrPowerOff(after: Answers['after']): Promise<void> {
  await (after === 'reboot' ? reboot() : powerOff())
}

interface Speaker {
  say(text: string): void
  confirm(): Promise<boolean>
  isAutomatic?: boolean
}

/** Installs according to a file; null when it did not. The caller decides what happens next. */
async function withAnswers(text: string, from: string, speaker: Speaker): Promise<Answers['after'] | null> {
  await using claimed = await claim()
  if (claimed === undefined) {
    speaker.say('An installation is already running.')
    return null
  }
  const outcome = await installUnattended(text, from, {
    ...speaker,
    report,
    interruptible,
    now: () => performance.now(),
    pause,
    async source() {
      const medium = await readMedium()
      return { facts: () => readFacts(medium), tools: toolsFor(medium) }
    },
  })
  if (outcome.ok) return outcome.after
  speaker.say(outcome.message)
  return null
}

/** Started by the medium: installs unattended if there is an answer file, and otherwise asks on every console. */
async function installFromMedium(): Promise<number> {
  await using screens = await consoles()
  const say = (text: string) => screens.write(`${text}\n`)
  try {
    const found = await findAnswers(say)
    if (found === undefined) {
      for (const name of screens.names) await startUnit(`limiquantix-installer-console@${name}.service`)
      return 0
    }
    say(`\nInstalling LimiQuantix with ${found.from}\n`)
    const after = await withAnswers(found.text, found.from, { say, confirm: async () => true, isAutomatic: true })
    if (after !== null) {
      await restartOrPowerOff(after)
      return 0
    }
  } catch (error) {
    say(error instanceof Error ? error.message : String(error))
  }
  say('\nInstallation failed. You can power off this machine.')
  return 1
}

async function installWithQuestions(): Promise<number> {
  const terminal = ttyTerminal(new ReadStream(0), new WriteStream(1))
  const medium = await readMedium()
  const ports = {
    facts: () => readFacts(medium),
    cards: readHardwareInterfaces,
    tools: toolsFor(medium),
    claim: () => claim(),
    interruptible,
    now: () => performance.now(),
    ...((await isAtScreen()) && { loadLayout }),
  }
  try {
    await restartOrPowerOff(await wizard(terminal, ports))
    return 0
  } catch (error) {
    if (!(error instanceof Gone)) throw error
    return 1
  }
}

/** On the command line: shows the plan, which the user confirms now or has confirmed with an option. */
async function installFromShell(answers: string, yes: boolean): Promise<number> {
  const say = (text: string) => void process.stdout.write(`${text}\n`)
  if (!yes && !(isatty(0) && isatty(1))) {
    process.stderr.write('There is no terminal to confirm on: add --yes to install with this answer file.\n')
    return 2
  }
  const confirm = async () => {
    if (yes) return true
    await using questions = createInterface({ input: process.stdin, output: process.stdout })
    return (await questions.question('Type "install" to continue, anything else to exit: ')).trim() === 'install'
  }
  const after = await withAnswers(textOf(await readFile(answers), answers), answers, { say, confirm })
  if (after === null) return 1
  say(`Done. Next, as in the answer file: ${after}.`)
  return 0
}

/** `limiquantix install`: with `--answers FILE`, or with questions on this terminal. Returns the exit code. */
export async function install({ answers, auto, yes }: InstallOptions): Promise<number> {
  if (auto === true) return await installFromMedium()
  return answers === undefined ? await installWithQuestions() : await installFromShell(answers, yes === true)
}
