import { registerHooks } from 'node:module'

/** Makes later imports use simulated modules: files of this directory, by the end of the path that each replaces. */
export function replaceModules(replaced: Readonly<Record<string, string>>): void {
  registerHooks({
    resolve(specifier, context, next) {
      const found = next(specifier, context)
      // Simulated modules import the original ones.
      if (context.parentURL?.includes('/testing/simulation/')) return found
      const [, file] = Object.entries(replaced).find(([path]) => found.url.endsWith(path)) ?? []
      return file === undefined ? found : { ...found, url: new URL(file, import.meta.url).href }
    },
  })
}
