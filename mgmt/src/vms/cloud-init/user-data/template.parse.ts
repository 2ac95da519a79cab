import { lineAt, UserDataError } from './problem.rules.ts'

/** Stands for the result of an expression, which only the guest knows. */
export const EXPRESSION = '__jinja__'

const CLOSING: Readonly<Record<string, string>> = { '{{': '}}', '{%': '%}', '{#': '#}' }
const BLOCKS = ['if', 'for', 'macro', 'call', 'filter', 'with', 'block', 'raw']

/**
 * A Jinja template without its tags, with the same lines: the text of all branches, and `EXPRESSION` for each
 * expression. Throws `UserDataError` for a tag or a block that is not closed, for which cloud-init skips the template.
 */
export function outlineOf(template: string): { text: string; hasStatements: boolean } {
  const refuse = (offset: number, message: string) => new UserDataError(lineAt(template, offset), message)
  const open: { name: string; offset: number }[] = []
  let [text, done, hasStatements] = ['', 0, false]
  for (;;) {
    const isRaw = open.at(-1)?.name === 'raw'
    const opening = isRaw ? /\{%(?=[-+]?\s*endraw)/g : /\{[{%#]/g
    opening.lastIndex = done
    const found = opening.exec(template)
    if (found === null) break
    const { 0: start, index } = found
    const closing = CLOSING[start] ?? ''
    const end = template.indexOf(closing, index + 2)
    if (end < 0)
      throw refuse(
        index,
        `"${start}" is not closed by "${closing}". Put literal text between {% raw %} and {% endraw %}.`,
      )
    const tag = template.slice(index + 2, end)
    text += template.slice(done, index) + (start === '{{' ? EXPRESSION : '') + tag.replace(/[^\n]/g, '')
    done = end + 2
    if (start !== '{%') continue
    hasStatements = true
    const name = /\w+/.exec(tag)?.[0] ?? ''
    if (BLOCKS.includes(name)) open.push({ name, offset: index })
    else if (BLOCKS.some(block => name === `end${block}`) && `end${open.pop()?.name}` !== name)
      throw refuse(index, `{% ${name} %} does not match the block before it.`)
  }
  const unclosed = open.at(-1)
  if (unclosed !== undefined) throw refuse(unclosed.offset, `this block needs {% end${unclosed.name} %}.`)
  return { text: text + template.slice(done), hasStatements }
}
