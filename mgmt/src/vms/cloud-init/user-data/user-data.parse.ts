import { isMap, isScalar, isSeq, LineCounter, parseDocument } from 'yaml'
import { isScript } from './cloud-init.rules.ts'

/** Keys of cloud-config that hold lists; cloud-init silently ignores anything else there. */
const LISTS = ['packages', 'runcmd', 'bootcmd', 'write_files', 'ssh_authorized_keys', 'mounts']

/**
 * Why cloud-init would not understand custom user data, with the line, or undefined. Cloud-config may omit its usual
 * first line; a script begins with `#!`.
 */
export function userDataProblem(text: string): string | undefined {
  if (text.trim() === '' || isScript(text)) return undefined
  const kind =
    /^(## *template:.*|#(?:include|include-once|cloud-boothook|cloud-config-archive|part-handler|upstart-job))\s/.exec(
      text,
    )
  if (kind !== null)
    return `Line 1: "${kind[1]}" is not supported. Write cloud-config in YAML, or a script that begins with #!.`
  const lines = new LineCounter()
  const document = parseDocument(text, { version: '1.1', lineCounter: lines, prettyErrors: false })
  const at = (offset = 0) => `Line ${lines.linePos(offset).line}`
  const [error] = document.errors
  if (error !== undefined) return `${at(error.pos[0])}: ${error.message}`
  const { contents } = document
  if (contents === null) return undefined
  if (!isMap(contents)) return `${at(contents.range?.[0])}: begin with a key of cloud-config, such as "packages:".`
  for (const { key, value } of contents.items) {
    if (!isScalar(key) || typeof key.value !== 'string') return `${at(contents.range?.[0])}: keys have to be texts.`
    if (LISTS.includes(key.value) && !isSeq(value))
      return `${at(key.range?.[0])}: "${key.value}" has to be a list, with "- " before each item.`
  }
  return undefined
}
