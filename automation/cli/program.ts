import { Command } from 'commander'
import { specsNamed, VERSION } from './built-in.ts'
import { BY_HAND, EXTENDED } from './by-hand.ts'
import { paths } from './completion.ts'
import { derive } from './derived.ts'
import { SECTIONS } from './groups.ts'
import { describeCommand, describeGroup, describeRoot } from './help/describe.ts'

const ALIASES: Record<string, string[]> = {
  list: ['ls'],
  show: ['get'],
  edit: ['update'],
  delete: ['rm'],
  remove: ['rm'],
  reboot: ['restart'],
  'back-up': ['backup'],
}

const withCommonOptions = (command: Command) =>
  command
    .option('--json', 'print JSON')
    .option('--context <name>', 'use this context instead of the current one')
    .option('--site <name>', 'run the command at this paired site')

function commandAt(parent: Command, [word, ...rest]: string[]): Command {
  if (word === undefined) return parent
  return commandAt(parent.commands.find(each => each.name() === word) ?? parent.command(word), rest)
}

function finish(command: Command): void {
  for (const child of command.commands) {
    const taken = command.commands.flatMap(each => [each.name(), ...each.aliases()])
    child.aliases(ALIASES[child.name()]?.filter(alias => !taken.includes(alias)) ?? [])
    finish(child)
  }
  if (command.commands.length > 0) describeGroup(command)
  else describeCommand(withCommonOptions(command))
}

async function addCommands(root: Command, isWanted: (name: string) => boolean): Promise<void> {
  for (const [name, load] of Object.entries(BY_HAND)) {
    const define = isWanted(name) ? await load() : undefined
    define?.(commandAt(root, name.split(' ')))
  }
  for (const spec of specsNamed(name => name !== '' && isWanted(name))) {
    const command = commandAt(root, spec.words ?? [])
    const define = (await EXTENDED[spec.id]?.()) ?? derive
    paths.set(command, spec.path)
    define(command, spec)
  }
}

/** Every group, but only the commands of those that `args` mentions. */
async function addGroups(root: Command, args: string[]): Promise<void> {
  for (const [heading, groups] of Object.entries(SECTIONS)) {
    for (const name of Object.keys(groups)) root.command(name).helpGroup(heading)
  }
  const skipped = new Set(root.commands.map(each => each.name()).filter(group => !args.includes(group)))
  await addCommands(root, name => !skipped.has(name.split(' ')[0] ?? ''))
}

/** The tree of commands. To start quickly, it has only one if `args` begins with its name. */
export async function programFor(args: string[]): Promise<Command> {
  const root = new Command('lqx')
    .description('Manage LimiQuantix hosts and clusters. A name is accepted wherever an id is.')
    .version(VERSION)
    .enablePositionalOptions()
    .exitOverride()
    .showHelpAfterError('Add --help for usage.')
    .configureHelp({ subcommandTerm: command => command.name() })
  const line = `${args.join(' ')} `
  await addCommands(root, name => line.startsWith(`${name} `))
  if (root.commands.length === 0) await addGroups(root, args)
  const summaries: Record<string, string> = Object.assign({}, ...Object.values(SECTIONS))
  for (const group of root.commands) group.description(group.description() || (summaries[group.name()] ?? ''))
  finish(root)
  describeRoot(withCommonOptions(root))
  return root
}
