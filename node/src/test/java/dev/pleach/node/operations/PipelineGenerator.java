package dev.pleach.node.operations;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Generates pipelines that need much memory, for a collection "c" with the numbers n and g. */
final class PipelineGenerator {
  private static final Pattern SYMBOL = Pattern.compile("<(\\w+)>");

  /** The alternatives of each symbol, one per line. The first alternative ends the recursion. */
  private static final Map<String, String> GRAMMAR =
      Map.of(
          "size", "1000\n30\n1000\n20000\n300000\n900000\n3000000",
          "value", "'$$ROOT'\n'$n'\n'$a'\n<list>\n<text>\n{'p':<value>,'q':<value>}",
          "text",
              """
  {'$toString':'$n'}
  {'$concat':[<text>,<text>]}
  {'$toUpper':<text>}
  {'$replaceAll':{'input':<text>,'find':'a','replacement':<text>}}
  {'$reduce':{'input':{'$range':[0,<doublings>]},'initialValue':'a,\u4eac',\
  'in':{'$concat':['$$value','$$value']}}}
  """,
          "doublings", "10\n16\n20\n22",
          "list",
              """
  {'$range':[0,<size>]}
  {'$range':['$n',<size>]}
  {'$map':{'input':<list>,'in':<value>}}
  {'$concatArrays':[<list>,<list>]}
  {'$setUnion':[<list>,<list>]}
  {'$zip':{'inputs':[<list>,<list>]}}
  {'$split':[<text>,',']}
  {'$regexFindAll':{'input':<text>,'regex':'(.)'}}
  """,
          "accumulator",
              """
  '$push':<value>
  '$addToSet':<value>
  '$last':<value>
  '$max':<value>
  '$concatArrays':<list>
  '$topN':{'n':<size>,'sortBy':{'n':-1},'output':<value>}
  """,
          "grow",
              """
  {'$set':{'a':<list>}}
  {'$set':{'a':<list>}},{'$unwind':'$a'}
  {'$set':{'a':<list>}},{'$set':{'a.x.y.z':<value>}}
  {'$set':{'b':<value>}}
  <grow>,<grow>
  {'$lookup':{'from':'c','localField':'g','foreignField':'g','as':'a'}},{'$unwind':'$a'}
  {'$lookup':{'from':'c','let':{'v':<value>},'pipeline':[<stages>],'as':'a'}}
  {'$graphLookup':{'from':'c','startWith':'$g','connectFromField':'n',\
  'connectToField':'g','as':'a','depthField':'d'}}
  {'$densify':{'field':'n','range':{'step':1,'bounds':[0,<size>]}}}
  {'$unionWith':{'coll':'c','pipeline':[<stages>]}}
  """,
          "retain",
              """
  {'$sort':{'g':1}}
  {'$sample':{'size':<size>}}
  {'$group':{'_id':<value>,'n':{'$sum':1},'a':{<accumulator>}}}
  {'$bucketAuto':{'groupBy':'$n','buckets':<size>,'output':{'n':{'$sum':1},'a':{<accumulator>}}}}
  {'$facet':{'a':[],'b':[<stages>]}},{'$set':{'n':1}}
  {'$setWindowFields':{'sortBy':{'n':1},'output':{'w':{<accumulator>,\
  'window':{'documents':['unbounded',0]}}}}}
  """,
          "stages",
              "<grow>,<retain>\n<grow>,<grow>,<retain>\n{'$limit':3},<stages>\n<stages>,<stages>\n<grow>");

  private PipelineGenerator() {}

  /** Returns stages that are separated by commas, with single quotes instead of double quotes. */
  static String generate(long seed) {
    return expand("<stages>,{'$count':'n'}", new SplittableRandom(seed), 6);
  }

  private static String expand(String template, SplittableRandom random, int depth) {
    return SYMBOL
        .matcher(template)
        .replaceAll(
            symbol -> {
              List<String> choices =
                  Objects.requireNonNull(GRAMMAR.get(symbol.group(1))).lines().toList();
              String choice = choices.get(depth > 0 ? random.nextInt(choices.size()) : 0);
              return Matcher.quoteReplacement(expand(choice, random, depth - 1));
            });
  }
}
