import java.io.File;
import java.io.FileInputStream;
import java.io.StringReader;
import java.net.URL;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import javax.xml.XMLConstants;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.transform.Templates;
import javax.xml.transform.dom.DOMResult;
import javax.xml.transform.stream.StreamSource;
import javax.xml.validation.SchemaFactory;
import org.mustangproject.validator.ZUGFeRDValidator;
import org.verapdf.gf.foundry.VeraGreenfieldFoundryProvider;
import org.verapdf.pdfa.Foundries;
import org.verapdf.pdfa.flavours.PDFAFlavour;
import org.verapdf.pdfa.results.TestAssertion;
import org.w3c.dom.Document;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.InputSource;
import org.xml.sax.SAXException;

/**
 * Runs outside validators over a folder in one JVM: {@code Validate peppol|xrechnung|factur-x FOLDER}.
 *
 * <p>Prints {@code file: finding} for each error or warning, and then {@code judged N}.
 */
public class Validate {
    private static final String PEPPOL = "external/schematron/openpeppol/2026.5/xslt/";
    private static final Map<String, List<String>> RULES = Map.of(
        "peppol", List.of(PEPPOL + "CEN-EN16931-UBL.xslt", PEPPOL + "PEPPOL-EN16931-UBL.xslt"),
        "xrechnung", List.of("xslt/en16931schematron/EN16931-UBL-validation.xslt", "xslt/XR_30/XRechnung-UBL-validation.xslt"),
        "factur-x", List.of());

    public static void main(String[] args) throws Exception {
        List<Templates> rules = new ArrayList<>();
        for (String name : RULES.get(args[0])) {
            rules.add(new net.sf.saxon.TransformerFactoryImpl().newTemplates(new StreamSource(resource(name).toString())));
        }
        File[] files = new File(args[1]).listFiles();
        Arrays.sort(files);
        for (File file : files) {
            for (String finding : rules.isEmpty() ? facturX(file) : ubl(file, rules)) {
                System.out.println(file.getName() + ": " + finding.strip().replaceAll("\\s+", " "));
            }
        }
        System.out.println("judged " + files.length);
    }

    /** The UBL 2.1 schema, then the Schematron rules. */
    private static List<String> ubl(File file, List<Templates> rules) throws Exception {
        List<String> findings = new ArrayList<>();
        String root = parse(new InputSource(file.toURI().toString())).getDocumentElement().getLocalName();
        URL schema = resource("schema/UBL_21/maindoc/UBL-" + root + "-2.1.xsd");
        try {
            SchemaFactory.newInstance(XMLConstants.W3C_XML_SCHEMA_NS_URI).newSchema(schema).newValidator().validate(new StreamSource(file));
        } catch (SAXException error) {
            findings.add(error.getMessage());
        }
        for (Templates rule : rules) {
            DOMResult report = new DOMResult();
            rule.newTransformer().transform(new StreamSource(file), report);
            for (Element failed : elements((Document) report.getNode(), "failed-assert")) {
                if (!failed.getAttribute("flag").equals("information")) {
                    findings.add(failed.getAttribute("id"));
                }
            }
        }
        return findings;
    }

    /** Mustang for a PDF or its XML alone; for a PDF also veraPDF, against the two standards that the file claims. */
    private static List<String> facturX(File file) throws Exception {
        List<String> findings = new ArrayList<>();
        ZUGFeRDValidator mustang = new ZUGFeRDValidator();
        mustang.disableNotices();
        Document report = parse(new InputSource(new StringReader(mustang.validate(file.getPath()))));
        for (String level : List.of("exception", "fatal", "error", "warning")) {
            elements(report, level).forEach(it -> findings.add(it.getTextContent()));
        }
        if (!mustang.wasCompletelyValid()) {
            findings.add("invalid");
        }
        if (file.getName().endsWith(".pdf")) {
            VeraGreenfieldFoundryProvider.initialise();
            for (PDFAFlavour flavour : List.of(PDFAFlavour.PDFA_3_A, PDFAFlavour.PDFUA_1)) {
                try (var parser = Foundries.defaultInstance().createParser(new FileInputStream(file), flavour)) {
                    for (TestAssertion it : Foundries.defaultInstance().createValidator(flavour, false).validate(parser).getTestAssertions()) {
                        findings.add(flavour + " " + it.getRuleId().getClause() + " " + it.getMessage());
                    }
                }
            }
        }
        return findings;
    }

    private static URL resource(String name) {
        return Validate.class.getClassLoader().getResource(name);
    }

    private static Document parse(InputSource source) throws Exception {
        return DocumentBuilderFactory.newDefaultNSInstance().newDocumentBuilder().parse(source);
    }

    private static List<Element> elements(Document document, String name) {
        NodeList nodes = document.getElementsByTagNameNS("*", name);
        List<Element> found = new ArrayList<>();
        for (int index = 0; index < nodes.getLength(); index++) {
            found.add((Element) nodes.item(index));
        }
        return found;
    }
}
