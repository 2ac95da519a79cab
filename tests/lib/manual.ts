import { readFileSync } from 'node:fs'
import { inRepo } from './paths.ts'

/** The first block of commands below a heading of a page in docs/. */
export function commandsOf(page: string, heading: string): string {
  const section = readFileSync(inRepo(`docs/${page}.md`), 'utf8').split(`## ${heading}\n`)[1]
  const script = section?.split('\n## ')[0]?.split('```sh\n')[1]?.split('```')[0]
  if (!script) throw new Error(`docs/${page}.md has no commands below "${heading}"`)
  return script
}
