import { expect, it } from 'vitest'
import { isWritten, repoFiles, someOf, textOf } from './files.ts'

const MOST = 400
const lines = (path: string) => textOf(path).split('\n').length - 1

const isSource = (path: string) => /\.(ts|tsx|css|sh|conf|service|config)$|^Makefile$/.test(path) && isWritten(path)

it(`no source file has more than ${MOST} lines`, () => {
  const sizes = someOf(repoFiles().filter(isSource), 'sources').map(path => ({ path, lines: lines(path) }))
  expect(sizes.filter(file => file.lines > MOST)).toEqual([])
})

it('configuration drop-ins of the image have one topic: 45 lines at most', () => {
  const dropIns = repoFiles().filter(path => /^(image|rootfs-overlay)\/.*\.conf$/.test(path))
  expect(someOf(dropIns, 'drop-ins').filter(path => lines(path) > 45)).toEqual([])
})
