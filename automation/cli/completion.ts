import { Argument, type Command, type Option } from 'commander'
import { Client } from '../client/client.ts'
import { readConfig } from './config.ts'
import { FieldOption } from './options.ts'
import { segment, settingsFor } from './session.ts'
import { print } from './terminal.ts'

const SCRIPTS: Record<string, string> = {
  bash: `_lqx() { local IFS=$'\\n'; COMPREPLY=($(lqx __complete "\${COMP_WORDS[@]:1:COMP_CWORD}")); }
complete -o default -F _lqx lqx`,
  zsh: `_lqx() { compadd -- \${(f)"$(lqx __complete "\${(@)words[2,CURRENT]}")"} || _files; }
(( $+functions[compdef] )) || { autoload -Uz compinit && compinit -i; }
compdef _lqx lqx`,
}

export function completionCommand(command: Command): void {
  command
    .addArgument(new Argument('<shell>').choices(Object.keys(SCRIPTS)))
    .addHelpText('after', '\nIn ~/.bashrc:  eval "$(lqx completion bash)"\nIn ~/.zshrc:   eval "$(lqx completion zsh)"')
    .action((shell: string) => print(SCRIPTS[shell] ?? ''))
}

/** The API path of each derived command. */
export const paths = new WeakMap<Command, string>()

/** Where the user is after `words`: in which command, after which arguments, and at the value of which option. */
function locate(root: Command, words: string[]) {
  let [command, args] = [root, [] as string[]]
  let option: Option | undefined
  for (const word of words) {
    const child = command.commands.find(each => [each.name(), ...each.aliases()].includes(word))
    if (option) option = undefined
    else if (word.startsWith('-'))
      option = command.options.find(each => each.required && [each.long, each.short].includes(word))
    else if (child) command = child
    else args.push(word)
  }
  return { command, args, option }
}

async function candidates(root: Command, words: string[], partial: string): Promise<string[]> {
  const { command, args, option } = locate(root, words)
  const namesAt = async (path: string) => {
    if (path === '/contexts') return readConfig().contexts.map(({ name }) => name)
    const given = (option: string) => words.find((_, at) => words[at - 1] === option)
    const client = new Client(settingsFor(given('--context'), given('--site')), { retryMs: 0 })
    const items = await client.list<{ id: string; name?: string }>(path, {
      signal: AbortSignal.timeout(5_000),
      max: 5_000,
    })
    return items.map(({ id, name }) => name ?? id)
  }
  if (option instanceof FieldOption)
    return option.field.choices ?? (option.field.reference ? namesAt(`/${option.field.reference}`) : [])
  if (option) return option.flags.endsWith('<name>') ? namesAt(`/${option.name()}s`) : []
  if (partial.startsWith('-')) return command.options.flatMap(({ long }) => long ?? [])
  if (command.commands.length > 0) return command.commands.map(each => each.name())
  const declared = command.registeredArguments
  const argument = declared[args.length] ?? declared.find(({ variadic }) => variadic)
  if (!argument) return []
  const parts = paths.get(command)?.split(/\/\{\w+\}/)
  if (!parts)
    return argument.argChoices ?? (/^(vm|task|context)$/.test(argument.name()) ? namesAt(`/${argument.name()}s`) : [])
  const at = declared.indexOf(argument)
  const parents = parts.slice(0, at).map((part, index) => `${part}/${segment(args[index] ?? '')}`)
  return at < parts.length - 1 ? namesAt(parents.join('') + parts[at]) : []
}

/** Prints what may replace the last of `words`. Names that a shell would interpret are left out. */
export async function complete(root: Command, words: string[]): Promise<void> {
  const partial = words.at(-1) ?? ''
  const found = await candidates(root, words.slice(0, -1), partial).catch(() => [])
  print(found.filter(word => word?.startsWith(partial) && /^[\w.@:-]+$/.test(word)).join('\n'))
}
