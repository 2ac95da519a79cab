import { type Command, Option } from 'commander'
import { COMMON, SUBGROUPS } from '../groups.ts'
import { DAILY, type ShortHelp } from './daily.ts'

/** Such as `vm disk add`. */
export const nameOf = (command: Command): string =>
  command.parent ? `${nameOf(command.parent)} ${command.name()}`.trim() : ''

function shorten(command: Command, texts: NonNullable<ShortHelp['options']>, helpAll: Option): void {
  const listed = Object.entries(texts).flatMap(([flag, text]) => {
    const option = command.options.find(({ long }) => long === `--${flag}`)
    if (option && text !== true) option.description = text
    return option ?? []
  })
  command.configureHelp({ visibleOptions: () => [...listed, helpAll] })
}

/** Every command takes the option. It shows the help without what has shortened it. */
function addHelpAll(command: Command, description: string): Option {
  const [helpAll, complete] = [new Option('--help-all', description).hideHelp(), command.configureHelp()]
  command.addOption(helpAll).on('option:help-all', () => command.configureHelp(complete).help())
  return helpAll
}

/** Call it last: commands inherit the settings of the help when they are created. */
export function describeRoot(root: Command): void {
  const helpAll = addHelpAll(root, 'list all commands, such as schedule, router and project')
  root.configureHelp({
    ...root.configureHelp(),
    visibleOptions: () => [helpAll, ...root.options.filter(({ long }) => long === '--version')],
    visibleCommands: () => COMMON.flatMap(name => root.commands.find(each => each.name() === name) ?? []),
    groupItems: (_, visible) => new Map([[visible[0] instanceof Option ? 'Options:' : 'Common commands:', visible]]),
  })
}

export function describeCommand(command: Command): void {
  const helpAll = addHelpAll(command, 'list all options')
  const name = nameOf(command)
  const daily = DAILY[name]
  if (!daily) return
  const { summary, options, examples } = daily
  command.summary(summary).description(summary)
  command.addHelpText('after', ['\nExamples:', ...examples.map(rest => `  lqx ${name} ${rest}`)].join('\n'))
  if (options) shorten(command, options, helpAll)
}

/** A group with more commands than this lists those for daily work first. */
const LONG_LIST = 15

/** Call it after its commands are described. A group with a single command needs no description of its own. */
export function describeGroup(group: Command): void {
  const [first, ...others] = group.commands
  const inherited = others.length === 0 ? first?.summary() || first?.description() : undefined
  if (!group.description()) group.description(SUBGROUPS[nameOf(group)] ?? inherited ?? '')
  if (!group.parent) return
  addHelpAll(group, 'list all commands')
  if (group.commands.length > LONG_LIST) listDailyFirst(group)
}

function listDailyFirst(group: Command): void {
  const daily = Object.keys(DAILY)
  const rankOf = (command: Command) => {
    const at = daily.findIndex(name => `${name} `.startsWith(`${nameOf(command)} `))
    return at < 0 ? daily.length : at
  }
  // commander prints the headings in the order of this list, and has no other way to change it.
  const commands = group.commands as Command[]
  commands.sort((a, b) => rankOf(a) - rankOf(b) || (a.name() < b.name() ? -1 : 1))
  for (const command of commands) if (rankOf(command) < daily.length) command.helpGroup('Common commands:')
}
