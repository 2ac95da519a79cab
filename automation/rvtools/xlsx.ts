import { decodeText } from '../../mgmt/src/core/lib/decode-text.ts'
import type { Grid } from './grid.ts'
import type { Zip } from './zip.ts'

/** Reads the values of a workbook (ECMA-376) row by row. A tree of its XML would take gigabytes for a large estate. */

export const WORKBOOK = 'xl/workbook.xml'

const ENTITIES: Record<string, string> = { amp: '&', lt: '<', gt: '>', quot: '"', apos: "'" }
const ESCAPE = /&(amp|lt|gt|quot|apos);|&#(x[\da-fA-F]{1,5}|\d{1,6});|_(x[\da-fA-F]{4})_/g

const unescaped = (text: string) =>
  text.replace(ESCAPE, (_, name, code, unit) => ENTITIES[name] ?? String.fromCodePoint(Number(`0${code ?? unit}`)))

/** Returns a function that finds the elements of a name, with any prefix. None of those that are read is nested in itself. */
function elementsNamed(name: string) {
  const opening = new RegExp(`<((?:\\w+:)?${name})(\\s[^<>]*|/)?>`, 'g')
  return function* (xml: string): Generator<{ tag: string; content: string }> {
    for (let position = 0; ;) {
      opening.lastIndex = position
      const [tag, qualified] = opening.exec(xml) ?? []
      if (tag === undefined) return
      const start = opening.lastIndex
      position = tag.endsWith('/>') ? start : xml.indexOf(`</${qualified}>`, start)
      if (position === -1) return
      yield { tag, content: xml.slice(start, position) }
    }
  }
}

function attributeNamed(name: string) {
  const pattern = new RegExp(`[\\s:]${name}=(["'])(.*?)\\1`)
  return (tag: string) => pattern.exec(tag)?.[2]
}

const cellsIn = elementsNamed('c')
const valuesIn = elementsNamed('v')
const textsIn = elementsNamed('t')
const referenceOf = attributeNamed('r')
const typeOf = attributeNamed('t')

/** Formatted text has several runs. Phonetic hints follow them. */
const textOf = (xml: string) =>
  unescaped(Array.from(textsIn(xml.replace(/<(\w+:)?rPh\b.*/s, '')), ({ content }) => content).join(''))

function cellValue(tag: string, content: string, strings: readonly string[]): string | number | undefined {
  const type = typeOf(tag) ?? 'n'
  if (type === 'inlineStr') return textOf(content)
  const [value] = valuesIn(content)
  if (!value?.content) return undefined
  if (type === 's') return strings[Number(value.content)]
  return type === 'n' ? Number(value.content) : unescaped(value.content)
}

/** `AB7` is in column 27, counted from 0. */
function columnOf(reference = ''): number | undefined {
  const [letters] = /^[A-Z]{1,3}/.exec(reference) ?? []
  if (letters === undefined) return undefined
  return [...letters].reduce((column, letter) => column * 26 + letter.charCodeAt(0) - 64, 0) - 1
}

/** A sheet is only extracted when its rows are read. */
export function workbookGrids(zip: Zip): Grid[] {
  const read = (path: string) => decodeText(zip.read(path))
  const relations = Array.from(elementsNamed('Relationship')(read('xl/_rels/workbook.xml.rels')), ({ tag }) => {
    const target = attributeNamed('Target')(tag) ?? ''
    const path = target.startsWith('/') ? target.slice(1) : `xl/${target}`
    return { id: attributeNamed('Id')(tag), type: attributeNamed('Type')(tag)?.split('/').at(-1), path }
  })
  const shared = relations.find(({ type }) => type === 'sharedStrings')
  const strings = shared ? Array.from(elementsNamed('si')(read(shared.path)), ({ content }) => textOf(content)) : []

  function* rowsOf(path: string): Grid['rows'] {
    const [data] = elementsNamed('sheetData')(read(path))
    if (data === undefined) throw zip.damaged()
    let number = 0
    for (const row of elementsNamed('row')(data.content)) {
      number = Number(referenceOf(row.tag) ?? number + 1)
      const cells: (string | number | undefined)[] = []
      for (const { tag, content } of cellsIn(row.content))
        cells[columnOf(referenceOf(tag)) ?? cells.length] = cellValue(tag, content, strings)
      yield { number, cells }
    }
  }

  return [...elementsNamed('sheet')(read(WORKBOOK))].flatMap(({ tag }) => {
    const sheet = relations.find(({ id, type }) => type === 'worksheet' && id === attributeNamed('id')(tag))
    return sheet ? { name: unescaped(attributeNamed('name')(tag) ?? ''), rows: rowsOf(sheet.path), isCsv: false } : []
  })
}
