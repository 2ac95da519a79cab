import { basename } from 'node:path'
import { expect, it } from 'vitest'
import { renderDoc } from '../../ui/docs.ts'
import { CHAPTERS } from '../../ui/src/pages/help/chapters.ts'
import { inRepo } from '../lib/paths.ts'
import { isTest, repoFiles, someOf, textOf } from './files.ts'

const CONTENTS = 'docs/README.md'
const isPage = (path: string) => /^docs\/[^/]+\.md$/.test(path) && path !== CONTENTS
const nameOf = (path: string) => basename(path, '.md')
const pages = someOf(repoFiles().filter(isPage), 'pages')

/** A page and its sections, as addresses below `/help/`. */
function addressesOf(path: string, markdown: string): string[] {
  const { sections } = renderDoc(markdown, inRepo('docs'))
  return [nameOf(path), ...sections.map(({ anchor }) => `${nameOf(path)}#${anchor}`)]
}
const current = new Set(pages.flatMap(path => addressesOf(path, textOf(path))))

it('the contents of Help list every page of the manual once', () => {
  expect(CHAPTERS.flatMap(chapter => chapter.pages).toSorted()).toEqual(pages.map(nameOf).toSorted())
})

it('the UI links to pages and sections that exist', () => {
  const sources = repoFiles().filter(path => path.startsWith('ui/src/') && !isTest(path))
  const links = sources.flatMap(path =>
    [...textOf(path).matchAll(/paths\.help\('([\w-]+)'(?:, '([\w-]+)')?\)/g)].map(([, page, section]) =>
      section === undefined ? `${page}` : `${page}#${section}`,
    ),
  )
  expect(someOf(links, 'links').filter(link => !current.has(link))).toEqual([])
})

it(`${CONTENTS} has the same chapters and pages as Help`, () => {
  const [, ...sections] = textOf(CONTENTS).split(/^## /m)
  const listed = sections.map(section => ({
    title: section.slice(0, section.indexOf('\n')),
    pages: [...section.matchAll(/\]\(([\w-]+)\.md\)/g)].map(([, name]) => name),
  }))
  expect(listed).toEqual(CHAPTERS)
})

it('the README links to every chapter of the manual', () => {
  const links = CHAPTERS.map(({ title }) => `](${CONTENTS}#${title.toLowerCase().replaceAll(' ', '-')})`)
  expect(links.filter(link => !textOf('README.md').includes(link))).toEqual([])
})

/** What a page sets in italics, with a path such as `Hosts → Cluster` taken apart. */
function labelsOf(markdown: string): string[] {
  const prose = markdown.replace(/^ *```[\s\S]*?^ *```|`[^`\n]*`|\*\*/gm, '').replace(/\s+/g, ' ')
  return [...prose.matchAll(/\*([^*]+)\*/g)].flatMap(([, path = '']) => path.split(' → '))
}

/** Whether a text in the source is the label, or begins with it and goes on with a value or an explanation. */
function hasLabel(source: string, label: string): boolean {
  for (let at = source.indexOf(label); at !== -1; at = source.indexOf(label, at + 1)) {
    const after = source.slice(at + label.length, at + label.length + 10)
    if (/(['"`>]| {2})$/.test(source.slice(at - 2, at)) && /^(…?['"`<\n]|: |,? (\w+ )?[$({])/.test(after)) return true
  }
  return false
}

it('the labels that the manual quotes in italics exist in the UI, the console menu or the boot menu', () => {
  const isShown = (path: string) => /^(ui\/src\/|mgmt\/src\/menu\/|image\/iso\.ts)/.test(path) && !isTest(path)
  const source = someOf(repoFiles().filter(isShown), 'sources').map(textOf).join('\n')
  const quoted = pages.flatMap(path => [...new Set(labelsOf(textOf(path)))].map(label => ({ path, label })))
  expect(quoted.length).toBeGreaterThan(100)
  expect(hasLabel(source, 'Create a virtual')).toBe(false)
  // Menus add the ellipsis to actions that open a dialog.
  const missing = quoted.filter(({ label }) => label !== 'your host' && !hasLabel(source, label.replace(/…$/, '')))
  expect(missing.map(({ path, label }) => `${path}: ${label}`)).toEqual([])
})
