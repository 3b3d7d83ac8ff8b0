/**
 * Draws the pictures for `martillo demo`: ten objects in four colours each, and the covers. The SVGs are deterministic,
 * and contain no text, scripts or external references.
 */
import { scenes } from './scenes.ts'
import { box, circle, line, moved, shadow, shape, sky, svg } from './shapes.ts'

interface Palette {
  readonly wall: string
  readonly floor: string
  readonly main: string
  readonly light: string
  readonly dark: string
}

const palettes: readonly Palette[] = [
  { wall: '#e9e2d4', floor: '#d6cbb6', main: '#b5813a', light: '#f3d9a4', dark: '#4b3420' },
  { wall: '#dbe4e1', floor: '#bccbc6', main: '#2f6f63', light: '#bfe0d2', dark: '#17352f' },
  { wall: '#e8dcdc', floor: '#d0bdbd', main: '#9c3f3a', light: '#f0c6b8', dark: '#43201f' },
  { wall: '#dde1ea', floor: '#bfc6d6', main: '#3d5a8f', light: '#c9d7f0', dark: '#1d2a47' },
]

const ticks = (colour: string): string =>
  Array.from({ length: 12 }, (_, hour) => {
    const x = Math.sin((hour * Math.PI) / 6)
    const y = -Math.cos((hour * Math.PI) / 6)
    const at = (radius: number): string => `${(200 + x * radius).toFixed(1)} ${(138 + y * radius).toFixed(1)}`
    return line(`M${at(56)}L${at(64)}`, colour, hour % 3 === 0 ? 5 : 2.5)
  }).join('')

const things: Readonly<Record<string, (colours: Palette) => string>> = {
  clock: ({ dark, light, main }) =>
    [
      shape('M118 252V128a82 82 0 01164 0v124z', main),
      box(104, 246, 192, 16, dark, 4),
      circle(200, 138, 72, light, ` stroke="${dark}" stroke-width="5"`),
      ticks(dark),
      line('M200 138V96M200 138l30 18', dark, 5),
      circle(200, 138, 5, dark),
    ].join(''),
  globe: ({ dark, light, main }) =>
    [
      line('M122 178a96 96 0 10140-118', dark, 7),
      circle(200, 130, 78, light),
      shape('M150 88c22-18 44 2 38 20s-34 10-30 32-22 16-30-4 4-34 22-48z', main),
      shape('M214 112c24-12 52 0 48 26s-22 44-38 36-26-50-10-62z', main),
      line('M122 130h156M200 52c-40 40-40 116 0 156M200 52c40 40 40 116 0 156', dark, 1.5),
      line('M200 228v20', dark, 9),
      shape('M146 262c0-14 24-20 54-20s54 6 54 20z', dark),
    ].join(''),
  vase: ({ dark, light, main }) =>
    [
      shape(
        'M172 62h56l-8 34c44 22 56 62 44 104-8 30-24 48-34 60h-60c-10-12-26-30-34-60-12-42 0-82 44-104z',
        main,
      ),
      box(166, 54, 68, 12, dark, 5),
      shape('M142 146c36 16 80 16 116 0l4 30c-38 16-86 16-124 0z', light),
      line('M150 164l14-8 14 10 14-8 14 8 14-8 14 6 14-8', dark, 3),
      shape('M178 84c-26 20-38 54-30 88-16-30-8-68 24-90z', light),
    ].join(''),
  books: ({ dark, light, main }) =>
    [
      box(106, 214, 190, 40, main, 4),
      box(116, 220, 180, 28, light),
      box(122, 176, 164, 38, dark, 4),
      box(130, 182, 156, 26, light),
      box(100, 138, 178, 38, main, 4),
      box(108, 144, 170, 26, light),
      shape('M150 138l60-56 66 14-56 42z', dark),
      shape('M160 132l52-46 54 11-48 35z', light),
      line('M120 234h30M136 195h30M116 157h30', dark, 3),
    ].join(''),
  painting: ({ dark, light, main, wall }) =>
    [
      box(92, 48, 216, 180, dark, 4),
      box(104, 60, 192, 156, main, 2),
      box(116, 72, 168, 132, light),
      circle(246, 106, 16, wall),
      shape('M116 168l48-52 38 40 26-24 56 50v22H116z', main),
      shape('M116 188c40-18 90-14 168 0v16H116z', dark),
    ].join(''),
  chair: ({ dark, light, main }) =>
    [
      line('M150 262l12-96M250 262l-12-96M176 240l4-74M224 240l-4-74', dark, 9),
      line('M154 168l-6-112M246 168l6-112', dark, 10),
      shape('M148 56c32-14 72-14 104 0l-4 60c-30-10-66-10-96 0z', main),
      shape('M164 70c24-8 48-8 72 0l-2 32c-22-6-46-6-68 0z', light),
      shape('M142 150h116l10 28H132z', main),
      box(132, 176, 136, 10, dark, 4),
    ].join(''),
  lamp: ({ dark, light, main }) =>
    [
      shape('M154 58h92l36 78H118z', main),
      shape('M172 58h56l14 78h-84z', light),
      line('M118 136h164', dark, 6),
      line('M200 136v104', dark, 9),
      circle(200, 178, 16, main),
      shape('M144 260c0-16 26-24 56-24s56 8 56 24z', dark),
    ].join(''),
  ring: ({ dark, light, main }) =>
    [
      `<circle cx="200" cy="184" r="62" fill="none" stroke="${main}" stroke-width="18"/>`,
      `<path d="M146 156a62 62 0 0130-28" fill="none" stroke="${light}" stroke-width="6" stroke-linecap="round"/>`,
      shape('M158 84l20-24h44l20 24-42 46z', light),
      shape('M158 84h84l-42 46z', dark),
      shape('M178 84h44l-22 46z', main),
      line('M158 84h84M178 60l0 24 22 46 22-46 0-24', light, 2),
    ].join(''),
  violin: ({ dark, light, main }) =>
    [
      shape(
        'M200 100c34 0 40 24 34 42-8 20-4 26 8 42 20 28 2 74-42 74s-62-46-42-74c12-16 16-22 8-42-6-18 0-42 34-42z',
        main,
      ),
      box(194, 36, 12, 108, dark, 3),
      shape('M188 38c0-14 24-14 24 0l-4 12h-16z', dark),
      box(184, 196, 32, 6, dark, 2),
      line('M176 168c-8 10 2 16-4 28M224 168c8 10-2 16 4 28', dark, 3),
      line('M197 60v170M203 60v170', light, 1),
      line('M182 48l-10-4M218 48l10-4M184 58l-10-2M216 58l10-2', main, 4),
    ].join(''),
  ship: ({ dark, light, main }) =>
    [
      line('M200 208V48M146 208V80M252 208V84', dark, 5),
      shape(
        'M204 56c30 14 34 50 30 72h-30zM150 86c24 10 28 40 24 60h-24zM256 90c20 10 24 36 20 56h-20z',
        light,
      ),
      shape(
        'M196 60c-24 16-28 44-26 66h26zM142 90c-18 10-22 36-20 54h20zM248 94c-12 10-16 32-14 50h14z',
        light,
      ),
      shape('M96 196h214c-4 26-20 46-40 52H134c-22-6-34-28-38-52z', main),
      line('M104 212h198', dark, 4),
      shape('M126 248h152l8 14H118z', dark),
      shape('M200 48l26 8-26 8z', main),
    ].join(''),
}

function room({ floor, wall }: Palette, width = 400): string {
  return sky(floor, wall, width) + box(0, 236, width, 64, floor)
}

function cover(colours: Palette, names: readonly string[]): string {
  const objects = names.map((name, at) => {
    const object = things[name]?.(palettes[at % palettes.length] as Palette) ?? ''
    return moved(at * 190 - 35, 50, 0.8, shadow(200, 262, 100) + object)
  })
  return svg(room(colours, 820) + objects.join(''), 820)
}

/** The drawings by name, as `clock-1`. */
export function drawings(): ReadonlyMap<string, string> {
  const objects = Object.entries(things).flatMap(([name, draw]) =>
    palettes.map((colours, at) => {
      const light = circle(200, 140, 128, '#fff', ' opacity=".3"')
      return [
        `${name}-${at + 1}`,
        svg(room(colours) + light + shadow(200, 262, 105) + draw(colours)),
      ] as const
    }),
  )
  return new Map([
    ...objects,
    ...scenes(),
    [
      'cover-live',
      cover({ ...(palettes[2] as Palette), wall: '#c79a8c', floor: '#8a544d' }, [
        'clock',
        'vase',
        'violin',
        'globe',
      ]),
    ],
    ['cover-timed', cover(palettes[1] as Palette, ['lamp', 'books', 'chair', 'ship'])],
  ])
}
