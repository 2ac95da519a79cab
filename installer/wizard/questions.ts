import type { z } from 'zod'
import { HostName } from '../../mgmt/src/auth/auth.schema.ts'
import { Answers, type WipePolicy } from '../answers.schema.ts'
import type { Card } from '../dialogue/link.ts'
import { network } from '../dialogue/network.ts'
import { password } from '../dialogue/password.ts'
import { problemOf } from '../dialogue/problem.ts'
import { ask, choose, type Terminal } from '../dialogue/terminal.ts'
import { describeContents, isFree } from '../disk-contents.ts'
import { type Disk, isBlank, isMedium } from '../disks.ts'
import { earlierInstallation } from '../existing-installation.ts'
import type { Facts } from '../facts.ts'
import { nameOf } from '../refusals.ts'
import { encryption } from './encryption.ts'

/** The questions of an attended installation. The result has the format of an answer file. */

type Input = z.input<typeof Answers>

function diskText(disk: Disk): string {
  const now = isBlank(disk) ? 'empty' : describeContents(disk)
  const ours = earlierInstallation(disk) === undefined ? '' : 'a LimiQuantix installation: '
  return `${nameOf(disk)}\n     ${ours}${now}`
}

/** True at once for an empty disk, otherwise after its name was typed. */
async function mayErase(terminal: Terminal, chosen: Disk): Promise<boolean> {
  if (isFree(chosen)) return true
  const typed = await terminal.line(`EVERYTHING on ${chosen.path} will be lost. Type ${chosen.path} to continue: `)
  if (typed.trim() === chosen.path) return true
  terminal.write('  Not erased.\n')
  return false
}

async function disk(terminal: Terminal, disks: readonly Disk[]): Promise<Disk> {
  const choices = disks.filter(each => !isMedium(each)).map(value => ({ words: diskText(value), value }))
  return await choose(terminal, 'Disk to install on', choices)
}

async function policy(terminal: Terminal, chosen: Disk): Promise<WipePolicy | undefined> {
  if (isFree(chosen)) return 'refuse'
  const erase = { words: 'Erase everything on it and install', value: 'wipe' as const }
  const back = { words: 'Choose another disk', value: undefined }
  const keep = [
    { words: 'Repair: rewrite the system, keep settings and virtual machines', value: 'repair' as const },
    { words: 'Reinstall: the same, and apply new settings', value: 'keep-data' as const },
  ]
  const whole = earlierInstallation(chosen)?.data === 'whole'
  const value = await choose<WipePolicy | undefined>(terminal, `${nameOf(chosen)} is not empty`, [
    ...(whole ? keep : []),
    erase,
    back,
  ])
  if (value !== 'wipe') return value
  return (await mayErase(terminal, chosen)) ? 'wipe' : undefined
}

/** Whether to mirror to a second disk; undefined when the user does not want to erase the selected one. */
async function mirrorDisk(terminal: Terminal, disks: readonly Disk[], chosen: Disk): Promise<Disk | null | undefined> {
  const others = disks.filter(each => !isMedium(each) && each.path !== chosen.path)
  if (others.length === 0) return null
  const second = await choose<Disk | null>(terminal, 'Mirror everything to a second disk', [
    { words: 'No: one disk', value: null },
    ...others.map(value => ({ words: diskText(value), value })),
  ])
  return second === null || (await mayErase(terminal, second)) ? second : undefined
}

const passwordWords = (keeps: boolean) =>
  `\nThe administrator's password. Leave it empty to ${keeps ? 'keep the current one' : 'choose it in the browser, with a code'}.\n`

/** With `keeps`, the existing name and password are kept unless new ones are typed. */
async function settings(terminal: Terminal, cards: readonly Card[], keeps: boolean): Promise<Partial<Input>> {
  terminal.write('\n')
  const hostName = await ask(terminal, keeps ? 'Host name, empty to keep the current one' : 'Host name', {
    standard: keeps ? '' : 'limiquantix',
    check: answer => (keeps && answer === '' ? undefined : problemOf(HostName, answer)),
  })
  const chosenNetwork = await network(terminal, cards)
  terminal.write('\n')
  const timeZone = await ask(terminal, 'Time zone, such as Europe/Berlin', {
    standard: 'UTC',
    check: answer => problemOf(Answers.shape.timeZone, answer),
  })
  const secret = await password(terminal, passwordWords(keeps))
  return {
    network: chosenNetwork,
    timeZone,
    ...(hostName === '' ? {} : { hostName }),
    ...(secret === undefined ? {} : { administrator: { password: secret } }),
  }
}

/** Asks all questions. Undefined when no disk was selected: ask again. */
export async function questions(
  terminal: Terminal,
  { disks, machine }: Facts,
  cards: readonly Card[],
  /** Of this screen; the host keeps it. */
  keyboard: string | undefined,
): Promise<Answers | undefined> {
  const chosen = await disk(terminal, disks)
  const decided = await policy(terminal, chosen)
  if (decided === undefined) return undefined
  const keeps = decided === 'repair' || decided === 'keep-data'
  const second = keeps ? null : await mirrorDisk(terminal, disks, chosen)
  if (second === undefined) return undefined
  const wipe = second === null || isFree(second) ? decided : 'wipe'
  const rest = wipe === 'repair' ? {} : { keyboard, ...(await settings(terminal, cards, wipe === 'keep-data')) }
  const sealed = wipe === 'repair' ? {} : await encryption(terminal, machine, wipe === 'keep-data' ? chosen : null)
  const after = await choose(terminal, 'When it is done', [
    { words: 'Restart', value: 'reboot' as const },
    { words: 'Power off', value: 'power-off' as const },
  ])
  const system = { path: chosen.path, removable: chosen.removable }
  const mirror = second === null ? {} : { mirror: { path: second.path, removable: second.removable } }
  return Answers.parse({ version: 1, disks: { system, wipe, ...mirror }, after, ...rest, ...sealed })
}
