/**
 * Keyboard layouts of the console. Their ids are those of X11, `LAYOUT` or `LAYOUT-VARIANT`: the build creates the
 * keymaps from them (image/keymaps.ts), so that keys have the same meaning on the console as in a browser. Pure.
 */

export interface KeyboardLayout {
  id: string
  name: string
}

/** The default of a host, which is also that of the kernel. */
export const DEFAULT_LAYOUT = 'us'

/** Id, name, and other usual names. */
const TABLE: readonly (readonly [id: string, name: string, others: string])[] = [
  // Keyboards with other scripts have these Latin letters too.
  [
    DEFAULT_LAYOUT,
    'English (US)',
    'en, en-us, USA, American, ru, Russian, ua, Ukrainian, gr, Greek, bg, Bulgarian, ko, zh',
  ],
  ['us-intl', 'English (US, international)', 'US international'],
  ['us-dvorak', 'English (Dvorak)', 'dvorak'],
  ['gb', 'English (UK)', 'uk, en-gb, British, United Kingdom'],
  ['be', 'Belgian', 'fr-be, nl-be, be2'],
  ['br', 'Brazilian', 'pt-br, br-abnt2, Portuguese (Brazil)'],
  ['ca', 'Canadian French', 'fr-ca, cf, French (Canada)'],
  ['hr', 'Croatian', 'hr-hr, croat, Bosnian, Serbian (Latin)'],
  ['cz', 'Czech', 'cs, cs-cz, cz-us-qwertz, Czechoslovakian, Čeština'],
  ['dk', 'Danish', 'da, da-dk, Dansk'],
  ['nl', 'Dutch', 'nl-nl, Nederlands'],
  ['ee', 'Estonian', 'et, et-ee, Eesti'],
  ['fi', 'Finnish', 'fi-fi, Suomi'],
  ['fr', 'French', 'fr-fr, fr-pc, Français, azerty'],
  ['de', 'German', 'de-de, de-at, at, Austrian, Deutsch, qwertz'],
  ['de-nodeadkeys', 'German (no dead keys)', ''],
  ['hu', 'Hungarian', 'hu-hu, Magyar'],
  ['is', 'Icelandic', 'is-is, Íslenska'],
  ['it', 'Italian', 'it-it, Italiano'],
  ['jp', 'Japanese', 'ja, ja-jp, jp106'],
  ['latam', 'Latin American', 'la, es-mx, Mexican, Spanish (Latin America)'],
  ['lv', 'Latvian', 'lv-lv, Latviešu'],
  ['lt', 'Lithuanian', 'lt-lt, Lietuvių'],
  ['no', 'Norwegian', 'nb, nn, nb-no, Norsk'],
  ['pl', 'Polish', 'pl-pl, pl2, Polski'],
  ['pt', 'Portuguese', 'pt-pt, Português'],
  ['ro', 'Romanian', 'ro-ro, Română'],
  ['sk', 'Slovak', 'sk-sk, sk-qwertz, Slovenčina'],
  ['si', 'Slovenian', 'sl, sl-si, slovene'],
  ['es', 'Spanish', 'es-es, Español, Castilian'],
  ['se', 'Swedish', 'sv, sv-se, Svenska'],
  ['ch-fr', 'Swiss French', 'fr-ch, French (Switzerland)'],
  ['ch', 'Swiss German', 'de-ch, sg, German (Switzerland)'],
  ['tr', 'Turkish', 'tr-tr, trq, tr_q, Türkçe'],
]

export const LAYOUTS: readonly KeyboardLayout[] = TABLE.map(([id, name]) => ({ id, name }))

export const layoutName = (id: string): string => LAYOUTS.find(layout => layout.id === id)?.name ?? id

/** Letters and digits only; the character set at the end of a keymap's name is irrelevant here. */
const plain = (text: string): string =>
  text
    .normalize('NFKD')
    .toLowerCase()
    .replaceAll(/[^a-z0-9]/g, '')
    .replace(/(?<=..)lat(in)?\d*(?=nodeadkeys$|$)/, '')

const KNOWN = TABLE.map(([id, name, others]) => ({
  id,
  words: [id, name, ...others.split(', ')].map(plain).filter(word => word !== ''),
}))

/** The layouts that match the input: the one with exactly this name, or all whose names contain it. */
export function findLayouts(text: string): KeyboardLayout[] {
  const typed = plain(text)
  if (typed === '') return []
  const exact = KNOWN.filter(({ words }) => words.includes(typed))
  const found = exact.length > 0 ? exact : KNOWN.filter(({ words }) => words.some(word => word.includes(typed)))
  return found.flatMap(({ id }) => LAYOUTS.find(layout => layout.id === id) ?? [])
}

/** The layout with exactly this name: `de`, `de-latin1`, `German`. */
export function layoutNamed(text: string): string | undefined {
  const typed = plain(text)
  return KNOWN.find(({ words }) => words.includes(typed))?.id
}
