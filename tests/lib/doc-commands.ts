/** A request that a page of the manual shows as a command. */
export interface DocumentedRequest {
  method: string
  /** Without the query, with `{}` instead of variables. */
  path: string
  body: unknown
  command: string
}

/** The words of a shell command up to its end, without quotes; comments end it too. */
function wordsOf(text: string): string[] {
  const words = ['']
  let quote = ''
  // A backslash at the end of a line continues the command.
  for (const char of text.replaceAll('\\\n', ' ')) {
    const word = words.at(-1) ?? ''
    if (char === quote) quote = ''
    else if (quote === '' && /['"]/.test(char)) quote = char
    else if (quote === '' && (/[\n|;)]/.test(char) || (char === '#' && word === ''))) break
    else if (quote === '' && char === ' ') words.push('')
    else words[words.length - 1] = `${word}${char}`
  }
  return words.filter(word => word !== '')
}

const valueAfter = (words: readonly string[], option: string) =>
  words.includes(option) ? words[words.indexOf(option) + 1] : undefined

/** The calls of `api` in the commands of a page. */
export function documentedRequests(markdown: string): DocumentedRequest[] {
  return [...markdown.matchAll(/^```sh\n([\s\S]*?)^```/gm)].flatMap(([, block = '']) => {
    const addresses = new Map(
      [...block.matchAll(/^(\w+)=(\$host\/\S+)/gm)].map(([, name = '', url = '']) => [name, url]),
    )
    return [...block.matchAll(/(?<=^|\()api (?=.)/gm)].map(({ index }): DocumentedRequest => {
      const words = wordsOf(block.slice(index + 4)).map(word =>
        word.replace(/^\$(\w+)/, (whole, name) => addresses.get(name) ?? whole),
      )
      const command = `api ${words.join(' ')}`
      const url = words.find(word => /\/api\/v1\/|\/healthz/.test(word))
      if (url === undefined) throw new Error(`no address in: ${command}`)
      const json = valueAfter(words, '--json')
      const sends = json !== undefined || words.includes('--data-binary')
      return {
        method: valueAfter(words, '--request') ?? (sends ? 'POST' : 'GET'),
        path: url
          .replace(/^\S*?(?=\/api\/v1\/)/, '')
          .replace(/\?.*/, '')
          .replace(/\$\w+/g, '{}'),
        // The fields of a body that the shell fills in from a variable are not known here.
        body: json === undefined || json.startsWith('{$') ? undefined : JSON.parse(json),
        command,
      }
    })
  })
}
