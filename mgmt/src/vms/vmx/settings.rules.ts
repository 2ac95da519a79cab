import { decodeText } from '../../core/lib/decode-text.ts'
import { declaredEncoding, isBlankOrComment, linesOf, settingIn } from '../../storage/content/text.rules.ts'
import { refused, short } from '../import/source.rules.ts'

/** The keys and values of a .vmx file. It remembers which were read, so that the others can be named. */

/** Ten times what the largest VMs have. */
const MAX_SETTINGS = 20_000
const BY_NUMBER = new Intl.Collator('en', { numeric: true })

/** Quotes, line breaks and other bytes are written as `|22`. */
const unescaped = (value: string, encoding: string | undefined) =>
  value.replace(/(\|[0-9a-f]{2})+/gi, run => {
    const bytes = Uint8Array.from(run.split('|').slice(1, 8193), hex => Number.parseInt(hex, 16))
    return decodeText(bytes, encoding)
  })

export const isOn = (value: string | undefined): boolean => /^(true|yes|1)$/i.test(value ?? '')
export const isOff = (value: string | undefined): boolean => /^(false|no|0)$/i.test(value ?? '')

export function settingsOf(text: string) {
  const all = new Map<string, { key: string; value: string; line: number; conflict?: number }>()
  for (const [index, line] of linesOf(text).entries()) {
    if (isBlankOrComment(line)) continue
    const setting = settingIn(line)
    if (setting === undefined)
      throw refused(
        `Line ${index + 1} of this VMX file is not of the form key = "value". Correct it, or copy the file again.`,
      )
    const earlier = all.get(setting.key.toLowerCase())
    if (earlier === undefined) all.set(setting.key.toLowerCase(), { ...setting, line: index + 1 })
    else if (earlier.value.toLowerCase() !== setting.value.toLowerCase()) earlier.conflict = index + 1
    if (all.size > MAX_SETTINGS) throw refused('This VMX file has too many settings for one VM.')
  }
  const encoding = declaredEncoding(text)
  const unread = new Set(all.keys())
  return {
    /** Keys are in lower case. An empty value counts as none. */
    get(key: string): string | undefined {
      unread.delete(key)
      const setting = all.get(key)
      if (setting?.conflict !== undefined) {
        const lines = `lines ${setting.line} and ${setting.conflict}`
        throw refused(`This VMX file has two values for ${short(setting.key)}, in ${lines}. Remove one of them.`)
      }
      return unescaped(setting?.value ?? '', encoding).trim() || undefined
    },
    /** The devices whose names match, such as `scsi0:1`, by their numbers. */
    devices: (pattern: RegExp): string[] =>
      [...new Set([...all.keys()].map(key => key.split('.')[0] ?? ''))]
        .filter(device => pattern.test(device))
        .sort(BY_NUMBER.compare),
    /** As they are spelled in the file. Disabled settings are not reported as lost. */
    unread: (): string[] =>
      [...unread].flatMap(id => {
        const { key = id, value = '' } = all.get(id) ?? {}
        return value === '' || isOff(value) ? [] : key
      }),
  }
}
export type Settings = ReturnType<typeof settingsOf>
