import { DEFAULT_LAYOUT } from '../../mgmt/src/host/keyboard/keyboard.rules.ts'
import type { Answers } from '../answers.schema.ts'
import { keyboard } from '../dialogue/keyboard.ts'
import type { Card } from '../dialogue/link.ts'
import { ask, type Terminal } from '../dialogue/terminal.ts'
import { isMedium } from '../disks.ts'
import { execute } from '../execute/execute.ts'
import type { Tools } from '../execute/tools.ts'
import type { Facts } from '../facts.ts'
import { planText, refusalText } from '../plan.text.ts'
import { type Plan, planInstallation } from '../plan.ts'
import { progressText, throttledProgress } from '../progress.text.ts'
import { lastGroup, recoveryKeyText } from '../recovery.text.ts'
import { questions } from './questions.ts'

export interface WizardPorts {
  facts(): Promise<Facts>
  /** The network interfaces of this machine. */
  cards(): Promise<readonly Card[]>
  /** Applies another keyboard layout to this screen; absent on a serial line, where the terminal has its own. */
  loadLayout?: (layout: string) => Promise<void>
  tools: Tools
  /** Locks the machine until it is disposed of; undefined when an installation runs on another console. */
  claim(): Promise<AsyncDisposable | undefined>
  /** Runs with a signal that is aborted when the user presses Ctrl-C. */
  interruptible<T>(use: (signal: AbortSignal) => Promise<T>): Promise<T>
  /** Milliseconds, for the elapsed time. */
  now(): number
}

/** Asks for the keyboard layout of this screen and applies it, so that passwords are typed with it. */
async function chooseLayout(terminal: Terminal, load: WizardPorts['loadLayout']): Promise<string | undefined> {
  if (load === undefined) return undefined
  const layout = await keyboard(terminal, DEFAULT_LAYOUT)
  try {
    await load(layout)
    return layout
  } catch {
    terminal.write('This layout could not be loaded. The keyboard keeps the US layout.\n')
    return DEFAULT_LAYOUT
  }
}

/** Installs interactively. Resolves with the next action for the machine when something was installed. */
export async function wizard(terminal: Terminal, ports: WizardPorts): Promise<Answers['after']> {
  terminal.write('\nInstall LimiQuantix\n===================\nNothing is written until you confirm the plan.\n')
  const layout = await chooseLayout(terminal, ports.loadLayout)
  for (;;) {
    const facts = await ports.facts()
    for (const warning of facts.machine.warnings ?? []) terminal.write(`\nWarning: ${warning}\n`)
    if (!facts.disks.some(disk => !isMedium(disk))) {
      terminal.write('\nThis machine has no disk to install on.\n')
      await terminal.line('Connect one and press Enter. ')
      continue
    }
    const answers = await questions(terminal, facts, await ports.cards(), layout)
    if (answers === undefined) continue
    const result = planInstallation(facts, answers)
    if (!result.ok) {
      terminal.write(`\n${refusalText(result.refusals)}`)
      await terminal.line('Press Enter to start again. ')
      continue
    }
    terminal.write(`\n${planText(result.plan)}\n`)
    const typed = await terminal.line('Type "install" to continue, anything else to start over: ')
    if (typed.trim() !== 'install') continue
    if (await carryOutPlan(terminal, ports, result.plan)) return result.plan.after
    await terminal.line('Press Enter to start again. ')
  }
}

/** Reports the result; false when nothing was installed. */
async function carryOutPlan(terminal: Terminal, ports: WizardPorts, plan: Plan): Promise<boolean> {
  await using claimed = await ports.claim()
  if (claimed === undefined) {
    terminal.write('An installation is running on another console of this machine.\n')
    return false
  }
  const begun = ports.now()
  const seconds = () => (ports.now() - begun) / 1000
  const onProgress = throttledProgress(progress => terminal.write(`${progressText(progress, seconds())}\n`))
  const showRecoveryKey = async (key: string) => {
    terminal.write(recoveryKeyText(key))
    const check = (typed: string) =>
      typed === lastGroup(key) ? undefined : 'That is not the last block. Type the characters after the last dash.'
    await ask(terminal, 'Type the last block of the key to continue', { check })
  }
  try {
    const warnings = await ports.interruptible(signal =>
      execute(plan, ports.tools, { onProgress, signal, showRecoveryKey }),
    )
    for (const warning of warnings) terminal.write(`Warning: ${warning}\n`)
    terminal.write(`\nInstalled in ${Math.round(seconds())} s. Remove the installation medium.\n`)
    return true
  } catch (error) {
    terminal.write(`\n${error instanceof Error ? error.message : String(error)}\n`)
    return false
  }
}
