import { join } from 'node:path'
import type { Plugin } from 'vite'
import { noticesOf } from '../mgmt/scripts/notices.ts'

const ROOT = join(import.meta.dirname, '..')

/** Workers are bundled separately, before the pages. Tailwind and Vite add code that no module imports. */
const files = new Set(['tailwindcss', 'vite'].map(name => join(ROOT, 'node_modules', name)))

/** Records the modules and fonts of a bundle. */
export function bundledFiles(): Plugin {
  return {
    name: 'bundled-files',
    apply: 'build',
    generateBundle(_options, bundle) {
      for (const output of Object.values(bundle)) {
        const sources = output.type === 'chunk' ? output.moduleIds : output.originalFileNames
        for (const source of sources) if (!source.startsWith('\0')) files.add(source)
      }
    },
  }
}

/** Adds the licences of all that `bundledFiles` has recorded, for Help. */
export function notices(): Plugin {
  return {
    name: 'notices',
    apply: 'build',
    generateBundle() {
      const source = JSON.stringify(noticesOf(import.meta.dirname, files))
      this.emitFile({ type: 'asset', fileName: 'notices/ui.json', source })
    },
  }
}
