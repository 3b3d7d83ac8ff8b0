/**
 * The demo's forty antiques. Each has its own drawing, which the server serves (see
 * scripts/documents/drawings.ts).
 */

export interface Thing {
  /** Its file below /pictures/demo/. */
  readonly picture: string
  readonly title: string
  readonly tags: readonly string[]
  readonly description: Readonly<Record<'en' | 'es', string>>
  /** `low` and `high` are the estimate, in whole euros. */
  readonly low: number
  readonly high: number
}

/** One kind of object, with four variants that differ in colour, maker and price. */
type Kind = readonly [
  picture: string,
  tags: readonly string[],
  en: string,
  es: string,
  things: readonly (readonly [title: string, low: number, high: number])[],
]

const kinds: readonly Kind[] = [
  [
    'clock',
    ['clocks'],
    'Eight-day movement, cleaned last year. It **strikes the hours**.',
    'Cuerda para ocho días, limpiado el año pasado. **Da las horas**.',
    [
      ['Brass ship’s clock', 600, 900],
      ['Bracket clock by Knibb', 4_000, 6_000],
      ['Carriage clock, Paris', 350, 500],
      ['Regulator, Vienna', 1_200, 1_800],
    ],
  ],
  [
    'globe',
    ['globes', 'maps'],
    'The meridian ring is original; *some varnish is lost* at the pole.',
    'El anillo meridiano es original; *falta algo de barniz* en el polo.',
    [
      ['Terrestrial globe, Blaeu', 9_000, 14_000],
      ['Library globe by Cary', 2_500, 3_500],
      ['School globe, 1931', 80, 140],
      ['Celestial globe, Malby', 1_800, 2_600],
    ],
  ],
  [
    'vase',
    ['vases', 'ceramics'],
    'Thrown and painted by hand. A hairline at the rim, stable.',
    'Torneado y pintado a mano. Una fina grieta en el borde, estable.',
    [
      ['Talavera vase', 250, 400],
      ['Celadon vase', 1_500, 2_200],
      ['Red-figure vase, after the antique', 700, 1_000],
      ['Delft vase', 900, 1_300],
    ],
  ],
  [
    'books',
    ['books'],
    'Contemporary calf, all plates present.',
    'Encuadernación de época en piel, con todas las láminas.',
    [
      ['Voyages to the South Sea, four volumes', 2_200, 3_000],
      ['A herbal, hand-coloured', 3_500, 5_000],
      ['Don Quijote, Ibarra, 1780', 6_000, 9_000],
      ['An atlas of the Andes', 800, 1_200],
    ],
  ],
  [
    'painting',
    ['paintings', 'art'],
    'Oil on canvas, in the frame in which it was bought.',
    'Óleo sobre lienzo, en el marco con el que se compró.',
    [
      ['Evening in the mountains', 1_000, 1_500],
      ['Forest lake', 450, 700],
      ['Red sierra', 2_000, 3_200],
      ['Winter pass', 1_300, 1_900],
    ],
  ],
  [
    'chair',
    ['chairs', 'furniture'],
    'Beech, the seat renewed. *It can be sat on.*',
    'Haya, con el asiento renovado. *Se puede usar.*',
    [
      ['Café chair, Vienna', 120, 200],
      ['Chair from the Royal Theatre', 300, 450],
      ['Prototype chair, 1958', 1_600, 2_400],
      ['Child’s chair', 60, 100],
    ],
  ],
  [
    'lamp',
    ['lamps', 'lighting'],
    'Rewired, with a new shade after the old one.',
    'Con cableado nuevo y una pantalla hecha según la antigua.',
    [
      ['Desk lamp of a harbour master', 180, 280],
      ['Banker’s lamp', 140, 220],
      ['Lamp by an unknown hand', 90, 150],
      ['Reading lamp, Copenhagen', 500, 800],
    ],
  ],
  [
    'ring',
    ['rings', 'jewellery'],
    'With a certificate of the stone. Size 54.',
    'Con certificado de la piedra. Talla 54.',
    [
      ['Gold ring with a citrine', 700, 1_100],
      ['Ring with an emerald', 5_000, 7_500],
      ['Ring with a garnet', 400, 600],
      ['Ring with a sapphire', 3_800, 5_200],
    ],
  ],
  [
    'violin',
    ['violins', 'music', 'instruments'],
    'Set up and playable. The label is not by the maker.',
    'Ajustado y listo para tocar. La etiqueta no es del constructor.',
    [
      ['Violin, Mittenwald', 1_500, 2_200],
      ['Violin, school of Cremona', 12_000, 18_000],
      ['Violin, Mirecourt', 2_000, 2_800],
      ['Violin of a travelling band', 300, 500],
    ],
  ],
  [
    'ship',
    ['ship models', 'maritime'],
    'Built by a sailor on a long watch. The rigging is complete.',
    'Hecho por un marinero en una larga guardia. El aparejo está completo.',
    [
      ['Model of a brig', 400, 600],
      ['Model of a frigate, 1840', 900, 1_400],
      ['Model of a fishing boat, Callao', 150, 250],
      ['Model of a packet boat', 650, 950],
    ],
  ],
]

/** Interleaves the kinds, so that neighbouring lots are different objects in different colours. */
export const things: readonly Thing[] = [0, 1, 2, 3].flatMap((round) =>
  kinds.flatMap(([picture, tags, en, es, own], place) => {
    const at = (round + place) % own.length
    const thing = own[at]
    if (thing === undefined) return []
    const [title, low, high] = thing
    return [{ picture: `${picture}-${at + 1}`, title, tags, description: { en, es }, low, high }]
  }),
)
