/** What a spreadsheet would run as a formula, or turn into a number, a date or a truth value. */
const INTERPRETED =
  /^\s*[=+\-@\d.$#'(＝＋－＠]|^[\t\r\n]|^(true|false)$|^(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*[\s./-]*\d/i

const quoted = (text: string) => `"${text.replaceAll('"', '""')}"`
/** An apostrophe marks a cell as text. */
export const asText = (text: string | null | undefined) =>
  quoted(text && INTERPRETED.test(text) ? `'${text}` : (text ?? ''))
