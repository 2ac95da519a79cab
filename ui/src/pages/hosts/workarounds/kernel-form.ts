/** Advice for hardware problems comes as kernel arguments or as lines of modprobe.d, so the form takes both. */

const wordsByLine = (text: string): string[][] =>
  text.split(/[\r\n]+/).map(
    line =>
      line
        .replace(/#.*/, '')
        .replace(/["']/g, '')
        .replace(/\s*=\s*/g, '=')
        .match(/\S+/g) ?? [],
  )

/** Each option as `module.parameter=value`. What has no known form is left for the service to refuse. */
export const parseModuleOptions = (text: string): string[] =>
  wordsByLine(text).flatMap(line => {
    const [module = '', ...options] = line[0] === 'options' ? line.slice(1) : line
    return module.includes('=') || options.length === 0 ? line : options.map(option => `${module}.${option}`)
  })

export const parseBlockedModules = (text: string): string[] =>
  wordsByLine(text)
    .flat()
    .flatMap(word => word.replace(/^(modprobe\.|module_)blacklist=/, '').split(','))
    .filter(word => word !== '' && word !== 'blacklist')
