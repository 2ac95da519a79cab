import type { Plugin } from 'vite'

/** Importing `file.tsx?components` gives a test all components of that file, also those that it does not export. */
export const componentsPlugin: Plugin = {
  name: 'components',
  enforce: 'pre',
  transform(code, id) {
    if (!id.endsWith('?components')) return undefined
    const names = [...code.matchAll(/^(?:export )?(?:function ([A-Z]\w*)|const ([A-Z][a-z]\w*) = \()/gm)]
    return `${code}\nexport const components = { ${names.map(([, first, second]) => first ?? second).join(', ')} }`
  },
}
