import type { Terminal } from '../../../installer/dialogue/terminal.ts'
import { pollUntil } from '../core/lib/retry.ts'
import type { Task } from '../core/tasks/task.schema.ts'
import { printable } from './console.render.ts'
import { chooseWritableDrive, PULL } from './usb.menu.ts'
import type { UsbPorts } from './usb.ports.ts'

const POLL_MS = 1_000

export interface SelfTestMenuPorts {
  /** Starts a self-test, or returns the task of the one that is running. */
  start(): Promise<Task>
  task(id: string): Promise<Task>
}

const agrees = async (terminal: Terminal, question: string) =>
  /^y(es)?$/i.test((await terminal.line(`${question} [y/N] `)).trim())

/** Runs the self-test, shows each result as it arrives, and offers to save the report. */
export async function runSelfTest(terminal: Terminal, ports: SelfTestMenuPorts, drives: UsbPorts): Promise<void> {
  terminal.write(
    '\nThe self-test checks the hardware and boots temporary VMs. It takes a few minutes,\nand continues if you leave the menu.\n',
  )
  if (!(await agrees(terminal, 'Run the self-test?'))) return
  const { id } = await ports.start()
  let shown = 0
  const showUntilEnded = async () => {
    const { log, status, error } = await ports.task(id)
    for (const { message } of log.slice(shown)) terminal.write(`${printable(message)}\n`)
    shown = log.length
    if (status === 'pending' || status === 'running') return undefined
    return status === 'succeeded' ? 'No check has failed.' : (error?.message ?? 'The self-test was cancelled.')
  }
  terminal.write(`${printable((await pollUntil(showUntilEnded, { everyMs: POLL_MS })) ?? '')}\n`)
  while (await agrees(terminal, 'Save the report to a USB drive?')) {
    const drive = await chooseWritableDrive(terminal, drives)
    if (drive !== undefined) return terminal.write(`Written: ${await drives.saveSelfTestReport(drive)}\n${PULL}`)
  }
}
