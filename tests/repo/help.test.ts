import { basename } from 'node:path'
import { expect, it } from 'vitest'
import { renderDoc } from '../../ui/docs.ts'
import { CHAPTERS } from '../../ui/src/pages/help/chapters.ts'
import { movedTo } from '../../ui/src/pages/help/moved.ts'
import { inRepo } from '../lib/paths.ts'
import { RELEASES, releasedFile, releasedPaths } from '../lib/releases.ts'
import { isTest, repoFiles, someOf, textOf } from './files.ts'

const isPage = (path: string) => /^mgmt\/docs\/[^/]+\.md$/.test(path)
const nameOf = (path: string) => basename(path, '.md')
const pages = someOf(repoFiles().filter(isPage), 'pages')

/** A page and its sections, as addresses below `/help/`. */
function addressesOf(path: string, markdown: string): string[] {
  const { sections } = renderDoc(markdown, inRepo('mgmt/docs'))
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

it.each(RELEASES)('the Help addresses of %s still open their content; others belong in moved.ts', release => {
  const released = releasedPaths(release, 'mgmt/docs')
    .filter(isPage)
    .flatMap(path => addressesOf(path, releasedFile(release, path)))
  const lost = someOf(released, 'addresses').filter(address => {
    const [page = '', section = ''] = address.split('#')
    return !current.has(movedTo(page, section) ?? address)
  })
  expect(lost).toEqual([])
})

it('no current address is redirected', () => {
  const redirected = [...current].filter(address => {
    const [page = '', section = ''] = address.split('#')
    return movedTo(page, section) !== undefined
  })
  expect(redirected).toEqual([])
})
