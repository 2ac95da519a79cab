import { decodeText } from '../../mgmt/src/core/lib/decode-text.ts'
import { type Grid, UnreadableExport } from './grid.ts'

/** Excel saves CSV in the code page of Windows, unless it is asked for Unicode. */
function textOf(bytes: Uint8Array): string {
  if (bytes[0] === 0xff || bytes[0] === 0xfe) return decodeText(bytes)
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(bytes)
  } catch {
    return new TextDecoder('windows-1252').decode(bytes)
  }
}

/** The separator depends on the language of Windows. Notes can contain any, so it is taken from the header. */
function separatorOf(text: string): string {
  const besideVm = /(?:^|[,;\t|]) *"? *(?:v\w{3,8})?VM(?:[ _]?Name)? *"? *([,;\t|])|([,;\t|]) *"?VM"? *$/im
  const [, after, before] = besideVm.exec(text.slice(0, 20_000)) ?? []
  return after ?? before ?? ','
}

function* rowsOf(name: string, text: string): Grid['rows'] {
  const separator = separatorOf(text)
  const field = new RegExp(`(?: *"([^"]*(?:""[^"]*)*)"(?!")|(?! *"))([^${separator}\r\n]*)(\r*\n|[^]|$)`, 'y')
  for (let number = 1; field.lastIndex < text.length; number++) {
    const cells: string[] = []
    for (let end: string | undefined = separator; end === separator;) {
      const match = field.exec(text)
      if (match === null)
        throw new UnreadableExport(`${name}, row ${number}: a quotation mark is not closed. The file may be truncated.`)
      cells.push((match[1]?.replaceAll('""', '"') ?? '') + match[2])
      end = match[3]
    }
    yield { number, cells }
  }
}

export const csvGrid = (name: string, bytes: Uint8Array): Grid => ({
  name,
  rows: rowsOf(name, textOf(bytes)),
  isCsv: true,
})
